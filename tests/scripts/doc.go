// Package scripts holds the tests of the shell code on which the Makefile and .ci/run rest: the cache of
// pinned tools, the choice of Go's toolchain, the progress of a build, `make up-docker` with stand-ins for Go
// and Docker, and the steps of CI with their table. It has no code of its own.
package scripts
