// Command etcd wraps etcdmain.Main. Building the upstream module directly would name the binary "server".
package main

import (
	"os"

	"go.etcd.io/etcd/server/v3/etcdmain"
)

func main() { etcdmain.Main(os.Args) }
