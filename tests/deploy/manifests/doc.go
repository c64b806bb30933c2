// Package manifests reads deploy/kubernetes with Kubernetes' own types, and checks that its parts fit
// together. All its tests are essential ones, so that `make test` does not compile those types.
package manifests
