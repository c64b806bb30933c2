// Package clusterbench measures three nodes on this machine under a closed loop,
// and in the same run measures what limits them:
//
//   - writes, one claim a request, with each log store, compared with hashicorp/raft with
//     that log store alone, so that the cost of everything above raft shows as a
//     ratio;
//   - batches, compared with how many signatures the machine's processors can verify;
//   - reads of one claim, linearizable and local, compared with the same client at a server
//     of net/http in its process that sends the same body;
//   - replicas: the processor time that the leader, a follower and a read replica spend on a
//     read and on a write, and what replicas cost the leader;
//   - gaps: for how long no write is acknowledged when the leader is killed, and
//     when it is stopped in good order;
//   - stored: writes to a cluster with some millions of claims and, in turn, to a new
//     one; the answers to a question with a million claims, the memory, the disk, and
//     how long a killed node and a newcomer take to be ready;
//   - keys: how long a rotation and a revocation of a key with most of the claims take, and
//     what they do to a small writer and to the memory, compared with the import of the claims;
//   - editions: the same for an edition that withdraws the claims, and for its undo.
//
// Every node keeps fsync on and verifies each signature. Claims are signed before
// the clock starts, and every acknowledged one is read back; of the millions a
// sample is, and all nodes must count as many.
package clusterbench
