// Package kubernetes follows docs/operate/kubernetes.md on a real Kubernetes with one node, whose DNS
// caches answers for 30 seconds. `make test-kubernetes` runs it, as root on Debian 12. Without that
// target, it only checks that the page and the test agree.
//
// Two sessions run side by side, each in a shell and a namespace of its own. One installs this version, and
// the other begins with the manifests and the programs of the newest release, and upgrades from there.
// A session runs the page's commands section by section. Meanwhile the program in writer uses the Go SDK
// at its defaults, and no write may fail, except that it is stopped for the restore and while the test takes
// the majority away. Every section ends with `stemectl cluster wait` and a count of the claims.
//
//   - testdata/node.sh starts Kubernetes and a bucket.
//   - testdata/releases.sh makes the images and manifests, and stands in for skopeo and a registry. The
//     manifests get one patch, which lets all pods share a small machine.
//   - testdata/checks.sh has a function after_SECTION for each section, and for some a before_SECTION.
//
// This Kubernetes accepts network policies and limits on memory, but does not enforce them.
//
// # What it must never do
//
// Touch the cluster that KUBECONFIG names, or change the machine. Everything runs in user, process, mount,
// network and cgroup namespaces of its own, without a route to the outside and without the caller's
// environment. Root in there is an unprivileged user outside, because a kubelet that is really root
// changes settings of the kernel.
package kubernetes
