package order

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/internal/platform/promquery"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

func TestSlowQueriesAreIsolatedAndCancelled(t *testing.T) {
	hanging := make(chan struct{}, 3*queriesPerOrder)
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, request *http.Request) {
		if request.FormValue("query") == "slow" {
			hanging <- struct{}{}
			<-request.Context().Done()
		}
		fmt.Fprint(out, `{"status": "success", "data": {"resultType": "scalar", "result": [1, "7"]}}`)
	}))
	defer server.Close() // returns only when the slow queries were cancelled
	woken := make(chan string, 3*queriesPerOrder+1)
	p := &prober{servers: &promquery.Servers{}, ctx: t.Context(), wake: func(request reconcile.Request) { woken <- request.Name }, orders: map[types.UID]*queries{}}
	if err := p.servers.Set("main=" + server.URL); err != nil {
		t.Fatal(err)
	}
	slow, quick := &changev1alpha1.ChangeOrder{}, &changev1alpha1.ChangeOrder{}
	slow.Name, slow.UID, quick.Name, quick.UID = "slow", "slow", "quick", "quick"
	var many []gate.Probe
	for i := range cap(hanging) {
		many = append(many, gate.Probe{Space: fmt.Sprint(i), Query: "slow"})
	}
	p.poll(slow, many)
	for range queriesPerOrder {
		<-hanging
	}
	due := []gate.Probe{{Query: "up"}}
	p.poll(quick, due)
	for <-woken != quick.Name {
	}
	for range 2 { // the answer stays until the status has it
		if got := p.poll(quick, due)[due[0]]; got.Err != nil || got.Values[""] != 7 {
			t.Errorf("the answer is %+v", got)
		}
	}
	p.poll(slow, nil)
	p.poll(quick, nil)
	if len(p.orders) > 0 {
		t.Errorf("leaked orders: %v", p.orders)
	}
}
