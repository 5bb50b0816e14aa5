package pods

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// tokenLifetime is the requested lifetime of a pod's token, as in the kubelet.
const tokenLifetime = time.Hour

// renewAfter is the fraction of its lifetime after which a token is renewed, as in the kubelet.
const renewAfter = 0.8

// identity holds a pod's credentials: a kubeconfig and the token file it references.
type identity struct {
	client                    kubernetes.Interface
	namespace, serviceAccount string
	kubeconfig, tokenFile     string
	renewAt                   time.Time
}

// newIdentity writes the kubeconfig to dir. Call renew to obtain the first token.
func newIdentity(config *rest.Config, client kubernetes.Interface, namespace, serviceAccount, dir string) (*identity, error) {
	id := &identity{
		client:         client,
		namespace:      namespace,
		serviceAccount: serviceAccount,
		kubeconfig:     filepath.Join(dir, "kubeconfig"),
		tokenFile:      filepath.Join(dir, "token"),
	}
	ca := config.CAData
	if len(ca) == 0 && config.CAFile != "" {
		var err error
		if ca, err = os.ReadFile(config.CAFile); err != nil {
			return nil, fmt.Errorf("read the CA of the cluster: %w", err)
		}
	}
	const name = "pod"
	file := clientcmdapi.NewConfig()
	file.Clusters[name] = &clientcmdapi.Cluster{
		Server:                   config.Host,
		CertificateAuthorityData: ca,
		InsecureSkipTLSVerify:    config.Insecure,
		TLSServerName:            config.ServerName,
	}
	file.AuthInfos[name] = &clientcmdapi.AuthInfo{TokenFile: id.tokenFile}
	file.Contexts[name] = &clientcmdapi.Context{Cluster: name, AuthInfo: name, Namespace: namespace}
	file.CurrentContext = name
	if err := clientcmd.WriteToFile(*file, id.kubeconfig); err != nil {
		return nil, fmt.Errorf("write kubeconfig: %w", err)
	}
	return id, nil
}

// renew requests a new token. Clients reload the token file about once a minute.
func (id *identity) renew(ctx context.Context) error {
	seconds := int64(tokenLifetime.Seconds())
	requestedAt := time.Now()
	request := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{ExpirationSeconds: &seconds}}
	response, err := id.client.CoreV1().ServiceAccounts(id.namespace).CreateToken(ctx, id.serviceAccount, request, metav1.CreateOptions{})
	if err != nil {
		return fmt.Errorf("get a token of ServiceAccount %s/%s: %w", id.namespace, id.serviceAccount, err)
	}
	tmp := id.tokenFile + ".new"
	if err := os.WriteFile(tmp, []byte(response.Status.Token), 0o600); err != nil {
		return fmt.Errorf("write a token: %w", err)
	}
	if err := os.Rename(tmp, id.tokenFile); err != nil {
		return fmt.Errorf("write a token: %w", err)
	}
	lifetime := response.Status.ExpirationTimestamp.Sub(requestedAt)
	id.renewAt = requestedAt.Add(time.Duration(float64(lifetime) * renewAfter))
	return nil
}
