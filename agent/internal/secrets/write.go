package secrets

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/protocol/encryption"
	"wheelwright.dev/wheelwright/shared/condition"
)

const (
	// fromHubLabel, with the value "true", marks a Secret that the agent overwrites and deletes. Users set it to hand over their own.
	fromHubLabel = "core.wheelwright.dev/from-hub"
	// restartAnnotation has the time of a change for which workloads are yet to be restarted. It is written with the data, so that a
	// crash loses no restart.
	restartAnnotation = "core.wheelwright.dev/restart-pending"
)

var (
	errForeign     = errors.New("the Secret did not come from the hub")
	errOtherOrigin = errors.New("the Secret did not come from this namespace of the hub")
)

func isFromHub(secret metav1.Object) bool { return secret.GetLabels()[fromHubLabel] == "true" }

// write creates or updates a Secret with content. It preserves metadata added by other writers.
func write(ctx context.Context, accountClient client.Client, key types.NamespacedName, content encryption.Content, restart bool) error {
	return writeFrom(ctx, accountClient, key, "", content, restart)
}

// writeFrom is write for a copy from another namespace. An empty origin stands for the Secret's own.
func writeFrom(ctx context.Context, accountClient client.Client, key types.NamespacedName, origin string, content encryption.Content, restart bool) error {
	secret, labels := &corev1.Secret{}, map[string]string{fromHubLabel: "true"}
	if origin != "" {
		labels[copyOfLabel] = origin
	}
	err := accountClient.Get(ctx, key, secret)
	switch {
	case apierrors.IsNotFound(err):
		return accountClient.Create(ctx, &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name, Labels: labels},
			Type:       content.Type, Data: content.Data,
		})
	case err != nil:
		return err
	case secret.Labels[copyOfLabel] != origin:
		return errOtherOrigin
	case !isFromHub(secret):
		return errForeign
	}
	if secret.Type != content.Type || !maps.EqualFunc(secret.Data, content.Data, bytes.Equal) {
		immutable := secret.Type != content.Type || ptr.Deref(secret.Immutable, false)
		secret.Type, secret.Data = content.Type, content.Data
		if restart {
			metav1.SetMetaDataAnnotation(&secret.ObjectMeta, restartAnnotation, time.Now().UTC().Format(time.RFC3339Nano))
		}
		if immutable {
			err = replace(ctx, accountClient, secret)
		} else {
			err = accountClient.Update(ctx, secret)
		}
	}
	changed, pending := secret.Annotations[restartAnnotation]
	if err != nil || !pending {
		return err
	}
	if restart {
		if err := restartWorkloads(ctx, accountClient, key, changed); err != nil {
			return fmt.Errorf("restarting the workloads that use it: %w", err)
		}
	}
	delete(secret.Annotations, restartAnnotation)
	return accountClient.Update(ctx, secret)
}

// replace deletes a Secret that cannot be updated, and creates it again. A dry run makes sure first that the new one is admitted.
func replace(ctx context.Context, accountClient client.Client, secret *corev1.Secret) error {
	preconditions := client.Preconditions{UID: new(secret.UID), ResourceVersion: new(secret.ResourceVersion)}
	secret.ObjectMeta = metav1.ObjectMeta{Namespace: secret.Namespace, Name: secret.Name, Labels: secret.Labels, Annotations: secret.Annotations}
	if err := accountClient.Create(ctx, secret.DeepCopy(), client.DryRunAll); client.IgnoreAlreadyExists(err) != nil {
		return err
	}
	if err := accountClient.Delete(ctx, secret, preconditions); err != nil {
		return err
	}
	return accountClient.Create(ctx, secret)
}

// failureResult converts a failed write or deletion into a result. Conflicts are returned as errors.
func failureResult(key types.NamespacedName, content encryption.Content, err error) (*syncResult, error) {
	switch {
	case apierrors.IsConflict(err):
		return nil, err
	case errors.Is(err, errForeign):
		return &syncResult{reason: condition.ReasonSecretConflict, message: fmt.Sprintf("Secret %s exists and did not come from the hub: delete it, or let the "+
			"hub overwrite and later delete it with kubectl label secret %s -n %s %s=true", key, key.Name, key.Namespace, fromHubLabel)}, nil
	case errors.Is(err, errOtherOrigin):
		return &syncResult{reason: condition.ReasonSecretConflict, message: fmt.Sprintf(
			"Secret %s exists and did not come from this namespace of the hub: delete it, or stop delivering one of the two", key)}, nil
	case apierrors.IsForbidden(err):
		return &syncResult{reason: condition.ReasonSecretForbidden, retry: true, message: fmt.Sprintf(
			"Secret %s: %s; grant the Application's ServiceAccount the permission", key, redact(err.Error(), content))}, nil
	}
	return &syncResult{reason: condition.ReasonSecretInvalid, retry: true, message: fmt.Sprintf("Secret %s cannot be written: %s", key, redact(err.Error(), content))}, nil
}

// minRedacted is the length below which a value would match words of any message.
const minRedacted = 4

// redact removes the values of a Secret from a message, since admission webhooks and policies can quote them.
func redact(message string, content encryption.Content) string {
	longestFirst := slices.SortedFunc(maps.Values(content.Data), func(a, b []byte) int { return len(b) - len(a) })
	for _, value := range longestFirst {
		if len(value) < minRedacted {
			break
		}
		quoted := fmt.Sprintf("%q", value)
		for _, form := range []string{base64.StdEncoding.EncodeToString(value), string(value), quoted[1 : len(quoted)-1]} {
			message = strings.ReplaceAll(message, form, "[redacted]")
		}
	}
	return message
}
