// Package bundle sets up a secure cluster: [Prepare] keeps the cluster's folder on the operator's
// machine and writes a bundle for each node, and [Machine.Install] installs one on its node.
//
//   - prepare.go: the folder, and what is written into it.
//   - nodes.go: the nodes' names and addresses, and the settings that follow from them.
//   - balancer.go: the shipped files of HAProxy and nginx, with those addresses.
//   - backups.go: the backup schedule, its age identity, and the credentials of its bucket.
//   - rotate.go: the three steps that replace the authority and the gossip key.
//   - kubernetes.go: the secret that takes the place of the bundles on Kubernetes.
//   - bundle.go: the format of a bundle.
//   - install.go, settings_file.go and service.go: the files of a node, and its start under systemd.
//   - restart.go: whether a running node has to be restarted for a bundle.
//
// # Invariants
//
//   - No bundle holds the key of an authority. Only those that found a cluster hold the admin key.
//   - The identity that decrypts backups is in no bundle or secret, and is never replaced.
//   - The secret for Kubernetes always holds the admin key, because stemectl is run in the pods. They
//     cannot be asked for their certificates, so the operator confirms each step of a rotation.
//   - An authority is replaced only by a rotation. Nodes that are one step of it apart understand
//     each other, and a step is taken only once every node shows a certificate of the one before.
//     That proves the installation, not the restart, since a running node reloads its certificate.
//   - Wrong input changes nothing. After an interruption the same command can be repeated: Prepare
//     saves its state last, and Install records a start only after it has succeeded.
//   - Install changes only its own block of settings.env, once that exists.
//
// # What it must never do
//
// Print a secret, send one over the network, or touch a node's data.
package bundle
