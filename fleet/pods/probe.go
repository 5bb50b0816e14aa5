package pods

import (
	"context"
	"net/http"
	"time"
)

const (
	// Probe intervals before and after the process becomes ready.
	probeStarting = 50 * time.Millisecond
	probeReady    = time.Second
	probeTimeout  = 2 * time.Second
)

// probe updates the pod's readiness until ctx is done. A process without a health endpoint is ready immediately.
func (p *pod) probe(ctx context.Context, url string) {
	if url == "" {
		p.setReady(true)
		return
	}
	client := &http.Client{Timeout: probeTimeout, Transport: &http.Transport{DisableKeepAlives: true}}
	ready := false
	for {
		if ok := probeOnce(ctx, client, url); ok != ready && ctx.Err() == nil {
			ready = ok
			p.setReady(ok)
		}
		interval := probeStarting
		if ready {
			interval = probeReady
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(interval):
		}
	}
}

func (p *pod) setReady(ready bool) {
	p.updateState(func() {
		p.ready = ready
		if ready {
			p.failures = 0
		}
	})
}

func probeOnce(ctx context.Context, client *http.Client, url string) bool {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return false
	}
	response, err := client.Do(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK
}
