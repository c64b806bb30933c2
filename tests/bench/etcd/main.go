// Command etcd is the etcd server that `make bench-peers` compares with
// StemeDB. It is a module of its own, which pins etcd's version and keeps its
// dependencies out of the product's.
package main

import (
	"os"

	"go.etcd.io/etcd/server/v3/etcdmain"
)

func main() { etcdmain.Main(os.Args) }
