package upstream

import (
	"context"
	"encoding/base64"
	"fmt"
	"net"
	"os"
	"path/filepath"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/util/cert"

	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/loopback"
)

// startHub installs OCM on the hub, and runs its controllers.
func (f *Fleet) startHub(ctx context.Context) error {
	objects, err := hubManifests(os.DirFS(f.options.Programs))
	if err != nil {
		return err
	}
	if err := f.configureConversion(objects); err != nil {
		return err
	}
	if err := apply.Objects(ctx, f.hub.RESTConfig(), objects); err != nil {
		return fmt.Errorf("installing OCM on the hub: %w", err)
	}
	for _, controller := range []struct {
		name, binary, account string
		args                  []string
	}{
		{"registration", "registration", registrationController, []string{"controller",
			"--feature-gates=ManagedClusterAutoApproval=true", "--auto-approved-csr-users=system:serviceaccount:" + bootNamespace + ":" + bootstrapAccount}},
		{"placement", "placement", placementController, []string{"controller"}},
		{"addon", "addon", addonManager, []string{"manager"}},
	} {
		kubeconfig := filepath.Join(f.options.Dir, controller.name+".kubeconfig")
		if err := f.hub.TokenKubeconfig(ctx, hubNamespace, controller.account, kubeconfig); err != nil {
			return err
		}
		args := append(controller.args, "--namespace="+hubNamespace, "--kubeconfig="+kubeconfig)
		if err := f.start("hub-"+controller.name, controller.binary, args...); err != nil {
			return err
		}
	}
	return nil
}

// configureConversion points CRDs that use webhook conversion at OCM's webhook. If Options.Conversion is false it
// disables conversion, which drops fields unknown to a version.
func (f *Fleet) configureConversion(objects []*unstructured.Unstructured) error {
	var webhook map[string]any
	for _, object := range objects {
		if strategy, _, _ := unstructured.NestedString(object.Object, "spec", "conversion", "strategy"); strategy != "Webhook" {
			continue
		}
		if !f.options.Conversion {
			unstructured.RemoveNestedField(object.Object, "spec", "conversion")
			continue
		}
		if webhook == nil {
			var err error
			if webhook, err = f.serveConversion(); err != nil {
				return fmt.Errorf("serving conversions: %w", err)
			}
		}
		if err := unstructured.SetNestedMap(object.Object, webhook, "spec", "conversion", "webhook", "clientConfig"); err != nil {
			return err
		}
	}
	return nil
}

// serveConversion runs the webhook with a self-signed certificate and returns its clientConfig.
func (f *Fleet) serveConversion() (clientConfig map[string]any, err error) {
	ports, err := loopback.FreePorts(1)
	if err != nil {
		return nil, err
	}
	certificate, key, err := cert.GenerateSelfSignedCertKey("127.0.0.1", []net.IP{net.IPv4(127, 0, 0, 1)}, nil)
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(f.options.Dir, "conversion")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	for file, content := range map[string][]byte{"tls.crt": certificate, "tls.key": key} {
		if err := os.WriteFile(filepath.Join(dir, file), content, 0o600); err != nil {
			return nil, err
		}
	}
	f.run("hub-conversion", "addon", "webhook-server", fmt.Sprintf("--port=%d", ports[0]), "--certdir="+dir,
		"--metrics-port=0", "--health-probe-port=0", "--kubeconfig="+f.hub.Kubeconfig())
	return map[string]any{
		"url": fmt.Sprintf("https://127.0.0.1:%d/convert", ports[0]), "caBundle": base64.StdEncoding.EncodeToString(certificate),
	}, nil
}
