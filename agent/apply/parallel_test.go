package apply

import (
	"slices"
	"testing"
)

func TestGroupAdjacent(t *testing.T) {
	for _, tc := range []struct {
		list []int
		want [][]int
	}{
		{nil, nil},
		{[]int{1}, [][]int{{1}}},
		{[]int{1, 1, 2, 3, 3, 1}, [][]int{{1, 1}, {2}, {3, 3}, {1}}},
	} {
		got := groupAdjacent(tc.list, func(n int) int { return n })
		if !slices.EqualFunc(got, tc.want, slices.Equal) {
			t.Errorf("%v is cut into %v, want %v", tc.list, got, tc.want)
		}
	}
}

// A panic for one object must not crash the agent.
func TestParallelizePropagatesPanic(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("the panic was swallowed")
		}
	}()
	parallelize(2, func(i int) {
		if i == 1 {
			panic("broken")
		}
	})
}
