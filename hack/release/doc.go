// Command release implements 'make install' (install.go) and 'make dist' (dist.go).
//
//	release install PREFIX
//	VERSION=v0.1.0 [PLATFORMS="linux/amd64 darwin/arm64"] [IMAGE=REGISTRY/wheelwright] release dist
package main
