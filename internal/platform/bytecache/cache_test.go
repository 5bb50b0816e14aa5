package bytecache

import "testing"

func TestCacheStaysWithinItsLimit(t *testing.T) {
	cache := New[string, int](10)
	cache.Add("used", 1, 4)
	cache.Add("used", 2, 4)
	cache.Add("unused", 3, 4)
	cache.Get("used")
	cache.Add("new", 4, 4)
	cache.Add("too large", 5, 11)
	for key, want := range map[string]int{"used": 2, "unused": 0, "new": 4, "too large": 0} {
		if got, _ := cache.Get(key); got != want {
			t.Errorf("%s: got %d, want %d", key, got, want)
		}
	}
}
