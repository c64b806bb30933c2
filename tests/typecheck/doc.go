// Command typecheck type-checks all packages of the module, with their tests, for another platform:
//
//	go run ./tests/typecheck darwin arm64
//
// `go vet` would find the same errors, but compiles every dependency for that platform first, which
// takes minutes. This command compiles nothing, and reads only the declarations of dependencies.
package main
