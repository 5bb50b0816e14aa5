package helm

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"wheelwright.dev/wheelwright/agent/helm/reader"
	"wheelwright.dev/wheelwright/shared/worker"
)

// busyInterval is how often processes that are busy are asked again.
const busyInterval = time.Second

// patient waits for processes that are busy.
type patient struct{ reader.Processes }

func (p patient) Ask(ctx context.Context, key, name string, question []byte) (answered []byte, err error) {
	err = wait.PollUntilContextCancel(ctx, busyInterval, true, func(ctx context.Context) (bool, error) {
		var err error
		if answered, err = p.Processes.Ask(ctx, key, name, question); errors.Is(err, worker.ErrBusy) {
			return false, nil
		}
		return true, err
	})
	return answered, err
}

// triedSecrets have no record of a release that this process cannot read. Whoever may write Secrets can make one.
type triedSecrets struct {
	typedcorev1.SecretInterface
	try func(record *corev1.Secret) error
	// tried are those that can be read, by UID and resource version.
	tried *sync.Map
}

func (t triedSecrets) Get(ctx context.Context, name string, options metav1.GetOptions) (*corev1.Secret, error) {
	secret, err := t.SecretInterface.Get(ctx, name, options)
	if err != nil {
		return nil, err
	}
	return secret, t.check(secret)
}

func (t triedSecrets) List(ctx context.Context, options metav1.ListOptions) (*corev1.SecretList, error) {
	secrets, err := t.SecretInterface.List(ctx, options)
	if err != nil {
		return nil, err
	}
	for i := range secrets.Items {
		if err := t.check(&secrets.Items[i]); err != nil {
			return nil, err
		}
	}
	return secrets, nil
}

func (t triedSecrets) check(secret *corev1.Secret) error {
	version := string(secret.UID) + "/" + secret.ResourceVersion
	if _, known := t.tried.Load(version); known {
		return nil
	}
	if err := t.try(secret); err != nil {
		return fmt.Errorf("reading Secret %s/%s: %w", secret.Namespace, secret.Name, err)
	}
	t.tried.Store(version, nil)
	return nil
}
