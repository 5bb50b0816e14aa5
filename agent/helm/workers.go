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

// busyInterval is the poll interval while all workers are busy.
const busyInterval = time.Second

// blockingProcesses waits for a free worker instead of returning worker.ErrBusy.
type blockingProcesses struct{ reader.Processes }

func (p blockingProcesses) Ask(ctx context.Context, key, name string, request []byte) (response []byte, err error) {
	err = wait.PollUntilContextCancel(ctx, busyInterval, true, func(ctx context.Context) (bool, error) {
		var err error
		if response, err = p.Processes.Ask(ctx, key, name, request); errors.Is(err, worker.ErrBusy) {
			return false, nil
		}
		return true, err
	})
	return response, err
}

// vettedSecrets rejects release records that this process cannot parse safely. Anyone who can write Secrets can craft
// one.
type vettedSecrets struct {
	typedcorev1.SecretInterface
	vet func(record *corev1.Secret) error
	// passed caches the accepted records by UID and resource version.
	passed *sync.Map
}

func (v vettedSecrets) Get(ctx context.Context, name string, options metav1.GetOptions) (*corev1.Secret, error) {
	secret, err := v.SecretInterface.Get(ctx, name, options)
	if err != nil {
		return nil, err
	}
	return secret, v.check(secret)
}

func (v vettedSecrets) List(ctx context.Context, options metav1.ListOptions) (*corev1.SecretList, error) {
	secrets, err := v.SecretInterface.List(ctx, options)
	if err != nil {
		return nil, err
	}
	for i := range secrets.Items {
		if err := v.check(&secrets.Items[i]); err != nil {
			return nil, err
		}
	}
	return secrets, nil
}

func (v vettedSecrets) check(secret *corev1.Secret) error {
	version := string(secret.UID) + "/" + secret.ResourceVersion
	if _, known := v.passed.Load(version); known {
		return nil
	}
	if err := v.vet(secret); err != nil {
		return fmt.Errorf("reading Secret %s/%s: %w", secret.Namespace, secret.Name, err)
	}
	v.passed.Store(version, nil)
	return nil
}
