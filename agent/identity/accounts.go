package identity

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/utils/lru"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// maxAccounts bounds the client cache. Recreating a client is cheap and needs no new connection.
const maxAccounts = 256

// Actor accesses the cluster with the permissions of one identity.
type Actor struct {
	// Client bypasses the cache.
	Client client.Client
	// Config has the same permissions, for libraries that create their own clients.
	Config *rest.Config
}

// Accounts creates and caches Actors. It is safe for concurrent use.
type Accounts struct {
	agent  Actor
	scheme *runtime.Scheme
	mapper meta.RESTMapper
	actors *lru.Cache // types.NamespacedName to Actor
}

// New returns Accounts based on the agent's config. All Actors share its connections.
func New(config *rest.Config, scheme *runtime.Scheme, mapper meta.RESTMapper) (*Accounts, error) {
	accounts := &Accounts{scheme: scheme, mapper: mapper, actors: lru.New(maxAccounts)}
	var err error
	if accounts.agent, err = accounts.newActor(config); err != nil {
		return nil, fmt.Errorf("creating the client that the agent acts with: %w", err)
	}
	return accounts, nil
}

// Agent returns the Actor with the agent's own permissions.
func (a *Accounts) Agent() Actor { return a.agent }

// ServiceAccount returns an Actor that impersonates account. The account need not exist: without bindings it has no
// permissions.
func (a *Accounts) ServiceAccount(account types.NamespacedName) (Actor, error) {
	if cached, ok := a.actors.Get(account); ok {
		return cached.(Actor), nil
	}
	config := rest.CopyConfig(a.agent.Config)
	// The API server adds the groups of service accounts itself.
	config.Impersonate = rest.ImpersonationConfig{UserName: "system:serviceaccount:" + account.Namespace + ":" + account.Name}
	actor, err := a.newActor(config)
	if err != nil {
		return Actor{}, fmt.Errorf("creating the client that acts as ServiceAccount %s: %w", account, err)
	}
	a.actors.Add(account, actor)
	return actor, nil
}

func (a *Accounts) newActor(config *rest.Config) (Actor, error) {
	httpClient, err := rest.HTTPClientFor(config)
	if err != nil {
		return Actor{}, err
	}
	kubeClient, err := client.New(config, client.Options{HTTPClient: httpClient, Scheme: a.scheme, Mapper: a.mapper})
	if err != nil {
		return Actor{}, err
	}
	return Actor{Client: kubeClient, Config: config}, nil
}
