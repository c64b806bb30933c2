// Package containers breaks a cluster of containers while clients write and
// read through HAProxy, and checks what they saw: no acknowledged claim is lost,
// linearizable reads and the writes can be put in one order (porcupine), bounded and
// local reads are as fresh as they promise, and the nodes end with one digest. It
// restarts and upgrades the nodes one after the other, during which no request may fail.
// Fifteen seconds after a follower was cut off or its link slowed, no read through HAProxy may fail.
//
// `make test-docker` starts the stack and names it in the environment; without
// that the tests say so and are skipped. Package history judges what the clients saw.
//
// # What it must never do
//
// Touch a container outside its stack, or leave a rule or a pause behind.
package containers
