// Package resourceversion detects stale caches by comparing resource versions of one resource in one cluster. The API server issues them
// as increasing numbers (KEP-5504); other values are unordered. Start with Written.
package resourceversion
