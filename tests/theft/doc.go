// Package theft tests the life cycle of signing keys. A key is stolen on a real cluster, and after
// its revocation every reader must answer as before. Random histories on an index are compared with
// a second index that never saw what is void.
package theft
