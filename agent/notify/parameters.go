package notify

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/workflow"
)

// parameters are the sibling fields of #do.
type parameters struct {
	// Event is context.event.
	Event   string `json:"event"`
	Message string `json:"message"`
	URL     string `json:"url"`
	// URLSecretRef names a Secret of the Component's namespace that holds the URL.
	URLSecretRef *secretReference `json:"urlSecretRef"`
	// Headers are added to the standard headers.
	Headers map[string]string `json:"headers"`
	// Body adds to or overrides the standard fields.
	Body map[string]any `json:"body"`
}

type secretReference struct {
	Name string `json:"name"`
	Key  string `json:"key"`
}

func decode(fields map[string]any) (*parameters, error) {
	encoded, err := json.Marshal(fields)
	if err != nil {
		return nil, fmt.Errorf("its parameters cannot be encoded: %w", err)
	}
	decoder := json.NewDecoder(bytes.NewReader(encoded))
	decoder.DisallowUnknownFields()
	decoder.UseNumber()
	params := &parameters{}
	if err := decoder.Decode(params); err != nil {
		return nil, fmt.Errorf("invalid parameters: %s", strings.TrimPrefix(err.Error(), "json: "))
	}
	switch {
	case params.URL != "" && params.URLSecretRef != nil:
		return nil, errors.New("it has both url and urlSecretRef: remove one of them")
	case params.URLSecretRef != nil && params.URLSecretRef.Name == "":
		return nil, errors.New("urlSecretRef has no name: set it to the name of a Secret")
	}
	return params, nil
}

// target returns the URL to post to. A missing Secret is retryable, because it may be created later.
func (n *Notifier) target(ctx context.Context, request workflow.Request, params *parameters) (string, error) {
	if params.URLSecretRef == nil {
		if params.URL != "" {
			return params.URL, nil
		}
		return n.options.DefaultURL, nil
	}
	if request.Client == nil {
		return "", &workflow.FailureError{Err: errors.New("no client was given to read urlSecretRef with")}
	}
	key := client.ObjectKey{Namespace: request.Identity.Component.Namespace, Name: params.URLSecretRef.Name}
	secret := &corev1.Secret{}
	if err := request.Client.Get(ctx, key, secret); err != nil {
		return "", fmt.Errorf("reading urlSecretRef: %w", err)
	}
	field := params.URLSecretRef.Key
	if field == "" {
		field = defaultURLKey
	}
	target := strings.TrimSpace(string(secret.Data[field]))
	if target == "" {
		return "", fmt.Errorf("there is no %s in Secret %s, which urlSecretRef names", field, key)
	}
	return target, nil
}
