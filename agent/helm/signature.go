package helm

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"helm.sh/helm/v3/pkg/release"
	"helm.sh/helm/v3/pkg/storage"
	"helm.sh/helm/v3/pkg/storage/driver"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"wheelwright.dev/wheelwright/agent/keyedhash"
	"wheelwright.dev/wheelwright/internal/component/helmrecord"
)

// openRecords sets up Helm's release storage. With the agent's own permissions, only signed records are accepted. A
// ServiceAccount needs no signatures: anyone who can write Secrets in its namespace can act as it anyway.
func (o *operation) openRecords(secrets typedcorev1.SecretInterface) {
	component := o.request.Identity.Component
	secrets = o.vetted(secrets)
	if o.request.Config.Impersonate.UserName == "" {
		o.signed = &signedSecrets{SecretInterface: secrets, hasher: o.helm.hasher, namespace: component.Namespace}
		secrets = o.signed
	}
	records := driver.NewSecrets(secrets)
	records.Log = o.journal.log
	o.config.Releases = storage.Init(&completingDriver{Driver: &compactingDriver{Driver: records}, complete: o.completeRendering})
}

// vetted wraps secrets so that a worker parses each untrusted record first.
func (o *operation) vetted(secrets typedcorev1.SecretInterface) typedcorev1.SecretInterface {
	return vettedSecrets{secrets, func(record *corev1.Secret) error {
		if helmrecord.IsSigned(o.helm.hasher, record) {
			return nil // it is trusted, and a trial parses the whole manifest twice
		}
		return o.helm.workers.TryRecord(o.ctx, string(o.request.Identity.Component.UID), record.Data["release"])
	}, &sync.Map{}}
}

// checkSignatures refuses a release with a record that is not signed. A step that takes the release over signs all records as they are.
func (o *operation) checkSignatures() error {
	if o.signed == nil {
		return nil
	}
	selector := labels.Set(o.recordLabels()).String()
	records, err := o.signed.SecretInterface.List(o.ctx, metav1.ListOptions{LabelSelector: selector})
	if err != nil {
		return fmt.Errorf("reading the records of release %s: %w", o.name(), err)
	}
	for i := range slices.Backward(records.Items) { // so that an error names the newest record
		record := &records.Items[i]
		if o.signed.check(record) == nil {
			continue
		}
		if !o.parameters.TakeOver {
			return o.unsignedError(record)
		}
		if _, err := o.signed.Update(o.ctx, record, metav1.UpdateOptions{}); err != nil { // conflicts if it was modified since the list
			return fmt.Errorf("taking over release %s: signing Secret %s: %w", o.name(), record.Name, err)
		}
	}
	return nil
}

func (o *operation) unsignedError(record *corev1.Secret) error {
	if err := o.checkOwner(&release.Release{Labels: record.Labels}); err != nil {
		return err
	}
	return o.conflict("release %s has revision %s in Secret %s, which was not written with the agent's permissions: uninstall it, choose another "+
		"release name, or check its records and set takeOver: true or run wheel migrate helm-releases", o.name(), record.Labels["version"], record.Name)
}

// signedSecrets signs records on write and verifies them on read. Anyone who can write Secrets can forge a record, and
// Helm would run its hooks, delete its objects, and roll back to it.
type signedSecrets struct {
	typedcorev1.SecretInterface
	hasher    keyedhash.Hasher
	namespace string
}

func (s signedSecrets) Create(ctx context.Context, secret *corev1.Secret, options metav1.CreateOptions) (*corev1.Secret, error) {
	metav1.SetMetaDataAnnotation(&secret.ObjectMeta, helmrecord.SignatureAnnotation, s.signatureOf(secret))
	return s.SecretInterface.Create(ctx, secret, options)
}

func (s signedSecrets) Update(ctx context.Context, secret *corev1.Secret, options metav1.UpdateOptions) (*corev1.Secret, error) {
	metav1.SetMetaDataAnnotation(&secret.ObjectMeta, helmrecord.SignatureAnnotation, s.signatureOf(secret))
	return s.SecretInterface.Update(ctx, secret, options)
}

func (s signedSecrets) Get(ctx context.Context, name string, options metav1.GetOptions) (*corev1.Secret, error) {
	secret, err := s.SecretInterface.Get(ctx, name, options)
	if err != nil {
		return nil, err
	}
	return secret, s.check(secret)
}

func (s signedSecrets) List(ctx context.Context, options metav1.ListOptions) (*corev1.SecretList, error) {
	secrets, err := s.SecretInterface.List(ctx, options)
	if err != nil {
		return nil, err
	}
	for i := range secrets.Items {
		if err := s.check(&secrets.Items[i]); err != nil {
			return nil, err
		}
	}
	return secrets, nil
}

func (s signedSecrets) check(secret *corev1.Secret) error {
	if !helmrecord.IsSigned(s.hasher, secret) {
		return fmt.Errorf("the Secret %s/%s was not written with the agent's permissions", s.namespace, secret.Name)
	}
	return nil
}

func (s signedSecrets) signatureOf(secret *corev1.Secret) string {
	return helmrecord.Signature(s.hasher, s.namespace, secret)
}
