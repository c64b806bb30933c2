// Package deploy holds the tests of what deploy/ ships: the systemd units and the compose file name
// settings that exist and agree with each other. Package manifests does the same for Kubernetes.
package deploy
