package workers

import (
	"os"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/shared/worker"
)

func TestMain(m *testing.M) {
	Register("upper", func() { worker.Serve("upper", strings.ToUpper) })
	handle := func(request string) string {
		response, err := Handle([]byte(request))
		if err != nil {
			return err.Error()
		}
		return string(response)
	}
	Register("shared", func() { worker.Serve("shared", handle) })
	RegisterHandler("a ", func([]byte) []byte { return []byte("first") })
	RegisterHandler("b ", func([]byte) []byte { return []byte("second") })
	Serve()
	os.Exit(m.Run())
}

func TestServeRegisteredKinds(t *testing.T) {
	for _, test := range []struct{ kind, request, want string }{
		{"upper", "a b", "A B"}, {"shared", "a b", "first"}, {"shared", "b a", "second"}, {"shared", "c", "has no handler"},
	} {
		pool := worker.NewPool[string, string](worker.Options{Kind: test.kind})
		if got, err := pool.Call(t.Context(), "test", test.request); err != nil || !strings.Contains(got, test.want) {
			t.Errorf("%+v: got %q, %v", test, got, err)
		}
		pool.Close()
	}
}

func TestAmbiguousRegistrationPanics(t *testing.T) {
	for name, register := range map[string]func(){
		"the same kind":    func() { Register("upper", func() {}) },
		"a longer prefix":  func() { RegisterHandler("a b", nil) },
		"a shorter prefix": func() { RegisterHandler("a", nil) },
	} {
		t.Run(name, func(t *testing.T) {
			defer func() {
				if recover() == nil {
					t.Error("expected a panic")
				}
			}()
			register()
		})
	}
}
