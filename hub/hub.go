// Package hub wires up Wheelwright's hub controllers. Start with Setup, which adds all of them to a manager.
package hub

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/selection"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	workv1 "open-cluster-management.io/api/work/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/healthz"

	"wheelwright.dev/wheelwright/addon"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/change"
	"wheelwright.dev/wheelwright/hub/change/order"
	"wheelwright.dev/wheelwright/hub/change/space"
	"wheelwright.dev/wheelwright/hub/internal/commitstatus"
	"wheelwright.dev/wheelwright/hub/internal/monitor"
	"wheelwright.dev/wheelwright/hub/internal/secrets"
	"wheelwright.dev/wheelwright/hub/internal/source"
	"wheelwright.dev/wheelwright/hub/internal/stages"
	"wheelwright.dev/wheelwright/hub/internal/webhook"
	"wheelwright.dev/wheelwright/hub/internal/workflowrequest"
	"wheelwright.dev/wheelwright/hub/keys"
	"wheelwright.dev/wheelwright/hub/packages"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/hub/packages/vet"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/hub/vald"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/platform/promquery"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// Options configures Setup.
type Options struct {
	// Workers is how many objects each controller reconciles at a time.
	Workers int
	// ProgressDeadline is how long applied content may be unhealthy before it counts as failed.
	ProgressDeadline time.Duration
	// SettlingTime is how long a cluster must stay deselected before its works are deleted.
	SettlingTime time.Duration
	// AnswerHolds is passed to ocm.Options.
	AnswerHolds time.Duration
	// HealthRules is passed to application.Options.
	HealthRules *[]corev1alpha1.HealthRule
	// DependencyHosts lists the hosts that package dependencies may be downloaded from. Nil allows none.
	DependencyHosts *dependency.Hosts
	// Keys holds the keys that sign works.
	Keys *keys.Keeper
	// Vald is the hub-wide configuration of ValdOperatorReleases.
	Vald *vald.Config
	// AgentImage is the image that the addon installs on clusters.
	AgentImage string
	// AgentClusterAdmin grants the agent cluster-admin on all clusters.
	AgentClusterAdmin bool
	// DefaultServiceAccount is passed to application.Options.
	DefaultServiceAccount string
	// Protection is the default for Applications and Spaces.
	Protection application.Protection
	// EnforceWorkflow is the default of spec.enforceWorkflow of Spaces.
	EnforceWorkflow bool
	// Prometheus has the servers that the checks of ChangeWorkflows may query. It can be nil.
	Prometheus *promquery.Servers
	// GitDir and InsecureGit are passed to git.NewRemotes.
	GitDir      string
	InsecureGit bool
	// WebhookAddress serves the receiver of push webhooks, unless it is empty. WebhookSecrets is a directory with one secret in each file.
	WebhookAddress, WebhookSecrets string
	// FunctionRunner is the address of a function runner, for functions of packages that are not built in. It may be empty.
	FunctionRunner string
	// Evaluation limits the resources for evaluating definitions. Package evaluate supplies the defaults.
	Evaluation evaluate.Options
}

// AddToScheme registers every kind that the hub's controllers read or write.
func AddToScheme(scheme *runtime.Scheme) error {
	return errors.Join(
		clientgoscheme.AddToScheme(scheme), apiextensionsv1.AddToScheme(scheme), corev1alpha1.AddToScheme(scheme), packagev1alpha1.AddToScheme(scheme), changev1alpha1.AddToScheme(scheme), valdv1.AddToScheme(scheme),
		addonv1alpha1.Install(scheme), workv1.Install(scheme), clusterv1.Install(scheme), clusterv1beta1.Install(scheme), clusterv1beta2.Install(scheme),
	)
}

// ServeIfWorker is evaluate.ServeIfWorker.
func ServeIfWorker() { evaluate.ServeIfWorker() }

// CacheOptions restricts the manager's cache to Wheelwright's works and ControllerRevisions.
func CacheOptions() map[client.Object]cache.ByObject {
	return map[client.Object]cache.ByObject{
		&workv1.ManifestWork{}:       {Label: withLabel(dispatch.KindLabel), Transform: ocm.Trim},
		&appsv1.ControllerRevision{}: {Label: withLabel(application.ApplicationUIDLabel)},
	}
}

func withLabel(key string) labels.Selector {
	exists, err := labels.NewRequirement(key, selection.Exists, nil)
	if err != nil { // the keys are constants
		panic(err)
	}
	return labels.NewSelector().Add(*exists)
}

// Setup adds all controllers to a manager whose scheme and cache were made with AddToScheme and CacheOptions. The program must
// call ServeIfWorker first thing in main.
func Setup(ctx context.Context, mgr ctrl.Manager, options Options) error {
	features, err := ocm.DetectFeatures(ctx, mgr.GetAPIReader())
	if err != nil {
		return err
	}
	if err := ocm.Index(ctx, mgr.GetFieldIndexer()); err != nil {
		return err
	}
	dispatcher := ocm.New(ocm.Options{
		HubClient: mgr.GetClient(), HubReader: mgr.GetAPIReader(), Features: features, Ring: options.Keys.Ring,
		ProgressDeadline: options.ProgressDeadline, AnswerHolds: options.AnswerHolds,
	})
	if err := ocm.WatchAnswers(ctx, mgr.GetCache(), dispatcher); err != nil {
		return err
	}
	if err := ocm.SetupNamespaces(mgr, dispatcher); err != nil {
		return err
	}
	if err := ocm.SetupChunks(mgr, dispatcher); err != nil {
		return err
	}
	if err := setupAddon(mgr, dispatcher, options); err != nil {
		return err
	}
	evaluator := evaluate.New(options.Evaluation)
	if err := mgr.Add(evaluator); err != nil {
		return fmt.Errorf("adding the worker processes: %w", err)
	}
	reports, err := secrets.Setup(ctx, mgr, dispatcher, options.Keys, options.Workers)
	if err != nil {
		return err
	}
	err = application.Setup(mgr, application.Options{
		Engine: rollout.New(dispatcher, rollout.Options{Settle: options.SettlingTime, PaceResigning: true}), Checker: evaluator, Workers: options.Workers, KeyChanges: options.Keys.Changes(),
		DefaultServiceAccount: options.DefaultServiceAccount, Diagnostics: dispatcher, Protection: options.Protection, Secrets: reports,
		HealthRules: options.HealthRules,
	})
	if err != nil {
		return err
	}
	if err := workflowrequest.Setup(mgr, dispatcher, options.Keys.Changes(), options.Workers); err != nil {
		return err
	}
	err = vald.Setup(mgr, vald.Options{
		Engine: rollout.New(dispatcher, rollout.Options{Settle: options.SettlingTime}), Config: options.Vald, Workers: options.Workers, KeyChanges: options.Keys.Changes(),
		Signer: dispatcher,
	})
	if err != nil {
		return err
	}
	remotes, err := git.NewRemotes(options.GitDir, options.InsecureGit)
	if err != nil {
		return err
	}
	if err := setupPackages(ctx, mgr, evaluator, remotes, options); err != nil {
		return err
	}
	sources, err := source.Setup(mgr, remotes, options.DependencyHosts, options.Workers)
	if err != nil {
		return err
	}
	if err := setupGitHosts(mgr, options); err != nil {
		return err
	}
	if err := stages.Setup(mgr, options.Workers); err != nil {
		return err
	}
	spaces := space.Options{
		Workers: options.Workers, Protection: options.Protection, EnforceWorkflow: options.EnforceWorkflow, RestrictsApplications: options.DefaultServiceAccount != "",
	}
	if err := change.SetupWithOptions(mgr, dispatcher, spaces, options.Prometheus); err != nil {
		return err
	}
	if err := options.Keys.Setup(mgr); err != nil {
		return err
	}
	if err := monitor.Setup(mgr, monitor.Sources{LastFetch: sources.LastFetch, Interval: source.Interval}); err != nil {
		return err
	}
	return addProbes(mgr)
}

// setupPackages adds the controllers of packages, with all functions that these can use.
func setupPackages(ctx context.Context, mgr ctrl.Manager, checker application.Checker, remotes *git.Remotes, options Options) error {
	workers := function.NewWorkers(options.Evaluation)
	if err := mgr.Add(workers); err != nil {
		return fmt.Errorf("adding the worker processes of packages: %w", err)
	}
	runtimes := function.Multi{function.Builtin{Workers: workers}, vet.Runtime{Checker: checker, Definitions: mgr.GetClient()}}
	if options.FunctionRunner != "" {
		remote, err := function.Connect(options.FunctionRunner)
		if err != nil {
			return err
		}
		runtimes = append(runtimes, remote)
	}
	return packages.Setup(ctx, mgr, packages.Options{
		Workers: options.Workers, Runtime: runtimes, Guard: change.Guard{HubClient: order.Indexed(mgr.GetClient()), Checker: checker}, Remotes: remotes,
	})
}

// setupGitHosts adds the commit status reporter and the push webhook receiver.
func setupGitHosts(mgr ctrl.Manager, options Options) error {
	if err := commitstatus.Setup(mgr, options.InsecureGit, options.Workers); err != nil || options.WebhookAddress == "" {
		return err
	}
	return webhook.Setup(mgr, options.WebhookAddress, options.WebhookSecrets)
}

// setupAddon adds the controllers that install and remove the agent.
func setupAddon(mgr ctrl.Manager, dispatcher *ocm.Dispatcher, options Options) error {
	installer, err := addon.NewManager(addon.Options{
		Config: mgr.GetConfig(), HubReader: mgr.GetClient(), Keys: options.Keys, Image: options.AgentImage, ClusterAdmin: options.AgentClusterAdmin,
		Budget: dispatcher,
	})
	if err != nil {
		return err
	}
	if err := mgr.Add(installer); err != nil {
		return fmt.Errorf("adding the addon manager: %w", err)
	}
	return addon.SetupDetach(mgr, dispatcher)
}

// addProbes adds a liveness ping, and a readiness check that waits for the caches to sync.
func addProbes(mgr ctrl.Manager) error {
	synced := func(request *http.Request) error {
		ctx, cancel := context.WithTimeout(request.Context(), time.Second)
		defer cancel()
		if !mgr.GetCache().WaitForCacheSync(ctx) {
			return errors.New("the caches have not synced")
		}
		return nil
	}
	if err := errors.Join(mgr.AddHealthzCheck("ping", healthz.Ping), mgr.AddReadyzCheck("caches", synced)); err != nil {
		return fmt.Errorf("adding probes: %w", err)
	}
	return nil
}
