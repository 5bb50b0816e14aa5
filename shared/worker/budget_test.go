package worker

import (
	"errors"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
)

func TestMemoryLimit(t *testing.T) {
	const v1, v2 = "sys/fs/cgroup/memory/", "sys/fs/cgroup/"
	for name, test := range map[string]struct {
		groups string
		files  map[string]string
		want   uint64
	}{
		"not Linux":        {},
		"v2 without limit": {"0::/\n", map[string]string{v2 + "memory.max": "max\n"}, 0},
		"v2 container":     {"0::/\n", map[string]string{v2 + "memory.max": "1000\n"}, 1000},
		"v2 ancestor":      {"0::/pod/app\n", map[string]string{v2 + "pod/memory.max": "1000\n", v2 + "pod/app/memory.max": "2000\n"}, 1000},
		"v1 without limit": {"4:memory:/\n", map[string]string{v1 + "memory.limit_in_bytes": "9223372036854771712\n"}, 0},
		"v1 container":     {"5:cpu:/x\n4:memory:/kubepods/app\n0::/\n", map[string]string{v1 + "memory.limit_in_bytes": "1000\n"}, 1000},
	} {
		root := fstest.MapFS{"proc/self/cgroup": {Data: []byte(test.groups)}}
		for path, content := range test.files {
			root[path] = &fstest.MapFile{Data: []byte(content)}
		}
		if got := memoryLimit(root); got != test.want {
			t.Errorf("%s: got %d, want %d", name, got, test.want)
		}
	}
}

func TestPoolFitsContainerLimit(t *testing.T) {
	type shape struct {
		size, slow int
		mebibytes  uint64
	}
	for limit, want := range map[uint64]shape{
		0: {8, 2, 512}, 100: {1, 1, 128}, 400: {1, 1, 200}, 1024: {1, 1, 512}, 2048: {1, 1, 512}, 6144: {4, 2, 512}, 65536: {8, 2, 512},
	} {
		fitted := newBudget(limit << 20).fit(Options{Size: 8}.withDefaults())
		if got := (shape{fitted.Size, fitted.Slow, fitted.Memory >> 20}); got != want {
			t.Errorf("with %d MiB, got %+v, want %+v", limit, got, want)
		}
	}
}

func TestPoolsShareOneBudget(t *testing.T) {
	shared := newBudget(256 << 20) // for one worker
	var pools [2]*Pool[testRequest, testResponse]
	for i := range pools {
		pools[i] = newPoolWithBudget[testRequest, testResponse](Options{Kind: testKind, SlowAfter: waitTimeout, Deadline: waitTimeout}, shared)
		t.Cleanup(pools[i].Close)
	}
	idle := echo(t, pools[0], "a", 1).PID
	if echo(t, pools[1], "a", 2); alive(idle) {
		t.Error("the idle worker of the other pool did not make room")
	}
	_, err := pools[0].Call(t.Context(), "greedy", testRequest{Kind: "eat"})
	if !errors.As(err, new(*Exceeded)) || !strings.Contains(err.Error(), "128Mi of memory (raise the container's memory limit") {
		t.Errorf("got %v", err)
	}
	var group sync.WaitGroup
	for i := range 16 {
		group.Go(func() {
			if got, err := pools[i%2].Call(t.Context(), "a", testRequest{Number: i}); err != nil || got.Number != i {
				t.Errorf("call %d got %+v, %v", i, got, err)
			}
		})
	}
	group.Wait()
	pools[0].Close()
	pools[1].Close()
	if !shared.free.TryAcquire(int64(shared.total)) {
		t.Error("memory is still reserved")
	}
}
