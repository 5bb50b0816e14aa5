package component

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/agent/identity"
	"wheelwright.dev/wheelwright/internal/component/permission"
	"wheelwright.dev/wheelwright/internal/protocol/diagnosis"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestPermissionHints(t *testing.T) {
	const agent = `"system:serviceaccount:addons:wheelwright-agent"`
	const toTenant = `forbidden: User "system:serviceaccount:shop:deployer" cannot get resource "pods" in API group ""`
	tenant := types.NamespacedName{Namespace: "shop", Name: "deployer"}
	lamps := permission.Unwatched(schema.GroupKind{Group: "example.com", Kind: "Lamp"}, "lamps")
	for name, c := range map[string]struct {
		message, want string
		account       types.NamespacedName
	}{
		"several resources": {message: lamps + lamps + `; forbidden: User ` + agent + ` cannot get resource "nodes" in API group ""`,
			want: "--verb=get,list,watch,create,update,patch,delete --resource=lamps.example.com,nodes &&"},
		"watch for a tenant": {message: lamps, account: tenant,
			want: "kubectl create clusterrole wheelwright-read-lamps.example.com --verb=get,list,watch --resource=lamps.example.com &&"},
		"long escalation": {message: `forbidden: user ` + agent + ` is attempting to grant RBAC permissions:` + strings.Repeat("\n{Verbs:[get]}", 999),
			want: "or add the label core.wheelwright.dev/aggregate-to-agent"},
		"tenant":           {message: toTenant, account: tenant, want: "bind ServiceAccount shop/deployer"},
		"a workload's own": {message: toTenant},
		"quota":            {message: "forbidden: exceeded quota"},
	} {
		t.Run(name, func(t *testing.T) {
			p := &pass{identity: identity.Identity{Account: c.account}}
			got := p.withHint(c.message)
			if len(got) > condition.MaxMessage || p.withHint(got) != got {
				t.Errorf("the message is too long, or changes in the next pass: %s", got)
			}
			onHub := diagnosis.Bound(diagnosis.Redact(got))
			if !strings.Contains(onHub, c.want) || strings.Contains(onHub, "agentClusterAdmin") != (c.want != "") {
				t.Errorf("got %q, want the fix %q", onHub, c.want)
			}
		})
	}
}
