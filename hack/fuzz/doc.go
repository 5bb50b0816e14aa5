// Command fuzz runs the fuzz targets of this module in sequence, and stops at the first failure. Start with run.
//
//	go run ./hack/fuzz -time 30s        all targets
//	go run ./hack/fuzz -time 10m Patch  targets whose names contain Patch
package main
