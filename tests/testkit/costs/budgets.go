package costs

// budgets is the table of what operations may cost: what was measured, for
// bytes a twentieth more, and for allocations that are no whole number a fiftieth.
func budgets() []Budget {
	return []Budget{
		// httpapi: a request in the whole of the server, without the socket; writes without
		// the store behind them.
		{"POST /v1/assert", Allocations, 74},
		{"POST /v1/assert", Bytes, 6997},
		{"what a key without limits adds to a write", Allocations, 1}, // as in version 0.7
		{"what a key with sources adds to a write", Allocations, 12},
		{"what a key with max_class adds to a write", Allocations, 12},
		{"a claim of POST /v1/assert/batch of 100", Allocations, 29.9},
		{"a claim of POST /v1/assert/batch of 100", Bytes, 5404},
		{"GET /v1/assertions/{hash}", Allocations, 65},
		{"GET /v1/assertions/{hash}", Bytes, 5737},
		{"GET /v1/answer, after 40 updates", Allocations, 700},
		{"GET /v1/answer, after 40 updates", Bytes, 140733},
		{"GET /v1/answer?previously=false", Allocations, 171},
		{"GET /v1/answer?previously=false", Bytes, 19143},
		{"GET /v1/answer, kept", Allocations, 34},
		{"GET /v1/answer, kept", Bytes, 3260},
		{"GET /v1/skeptic", Allocations, 195},
		{"GET /v1/skeptic", Bytes, 28980},
		{"GET /v1/query?lens=consensus", Allocations, 355},
		{"GET /v1/query?lens=consensus", Bytes, 46713},
		{"GET /v1/layered", Allocations, 220},
		{"GET /v1/layered", Bytes, 33172},
		{"a claim of GET /v1/query?limit=100", Allocations, 22.1},
		{"a claim of GET /v1/query?limit=100", Bytes, 1964},
		{"GET /v1/health", Allocations, 21},
		{"GET /v1/health", Bytes, 2373},

		// httpapi: GET /v1/answer after 400 updates.
		{"an answer, a counter", KeysRead, 35},
		{"a short answer, a counter", KeysRead, 11},
		{"an answer, three shops", KeysRead, 93},
		{"a short answer, three shops", KeysRead, 17},
		{"a kept answer", KeysRead, 0},
		{"what the cache adds to the first read of a question", KeysRead, 0},
		{"what the audit log adds to a read of answers", KeysRead, 0},

		// guard/auditlog: after it has removed ten times as many entries as it holds. Tombstones count as keys.
		{"an entry in a full audit log", KeysRead, 3},
		{"all 100 entries of a full audit log", KeysRead, 100},

		// assertion: one claim with a text of 256 bytes and one signer.
		{"read a claim from JSON", Allocations, 14},
		{"read a claim from JSON", Bytes, 1092},
		{"check a claim", Allocations, 1},
		{"check a claim", Bytes, 67},
		{"hash a claim", Allocations, 0},
		{"hash a claim", Bytes, 0},
		{"verify a claim", Allocations, 4},
		{"verify a claim", Bytes, 102},
		{"verify a claim of 100", Allocations, 3.3},
		{"verify a claim of 100", Bytes, 1420},
		{"encode a claim for the log", Allocations, 3},
		{"encode a claim for the log", Bytes, 1218},
		{"decode a claim from the log", Allocations, 7},
		{"decode a claim from the log", Bytes, 823},
		{"write a claim as JSON", Allocations, 9},
		{"write a claim as JSON", Bytes, 1882},

		// node: the log, of claims with a text of 256 bytes.
		{"1,000 claims, one after the other", Entries, 1000},
		{"1,000 claims, one after the other", Syncs, 2000},
		{"1,000 claims that arrive while one is committed", Entries, 2},
		{"1,000 claims that arrive while one is committed", Syncs, 4},
		{"10 requests of 100 claims, one after the other", Entries, 10},
		{"10 requests of 100 claims, one after the other", Syncs, 20},
		{"10 requests of 100 claims that arrive while one is committed", Entries, 2},
		{"10 requests of 100 claims that arrive while one is committed", Syncs, 4},
		{"a request of 1,000 claims", Entries, 2},
		{"a request of 1,000 claims", Syncs, 4},

		// fsm: each of another voice, on one of seven questions.
		{"apply one claim", Allocations, 41},
		{"apply one claim", Bytes, 5031},
		{"apply one entry", Batches, 1},
		{"apply one entry", Syncs, 0},
		{"apply a claim of 64 entries of 1", Allocations, 34.9},
		{"apply a claim of 64 entries of 1", Bytes, 3419},
		{"apply 64 entries at once", Batches, 1},
		{"apply 64 entries at once", Syncs, 0},
		{"apply a claim of an entry of 100", Allocations, 28.9},
		{"apply a claim of an entry of 100", Bytes, 2814},

		// index/search: on a question that has 500 to 1,000 claims.
		{"index a claim, of 7 values in turn", ClaimsRead, 2.1},
		{"index a claim with a new value", ClaimsRead, 1.6},
		{"index a claim with a vector and a title", ClaimsRead, 2.6},
		{"index a claim that retracts the last", ClaimsRead, 0.3},
		{"follow the expiry of claims", ClaimsRead, 0},

		// query: what signers add. They take no read of the index.
		{"one signer, for each source of an answer", Allocations, 2},
		{"one signer, for each source of an answer", BytesSent, 79},
		{"16 signers, for each source of an answer", Allocations, 2},
		{"16 signers, for each source of an answer", BytesSent, 1084},

		// query/table: a page of 5 rows in 200, whose lone claims need no lens.
		{"a row that is sorted for a page", KeysRead, 7.3},

		// query/changes: all pages of a diff, with the cache of its lists.
		{"an answer in pages of 10, of a load's changed values", KeysRead, 20.8},
		{"an answer in pages of 10, of a load's joined rows", KeysRead, 51},
		{"an answer in pages of 10, of a load's removed values", KeysRead, 12.9},
		{"an answer in pages of 10, between two times", KeysRead, 17.4},

		// httpapi: what all watches of a node read together.
		{"400 watches, for an update of another subject", KeysRead, 1},
		{"400 watches, for an edition of other subjects", KeysRead, 21},
		{"a watch, for a batch with a claim for each of 400", KeysRead, 3},

		// query/writecheck: whether a write counts, after any number of updates.
		{"counts, a new question", KeysRead, 0},
		{"counts, a restated value", KeysRead, 0},
		{"counts, a new question from a writer", KeysRead, 0},
		{"counts, a restated value from a writer", KeysRead, 0},
		{"check of signers, an early update", KeysRead, 0},
		{"check of signers, an early update", Allocations, 4},
		{"check of signers, a later update", KeysRead, 0},
		{"check of signers, a later update", Allocations, 9},
		{"check of signers, a new question", KeysRead, 2},
		{"counts, a new value", KeysRead, 7},
		{"counts and hints, a plain update", KeysRead, 7},
		{"counts, a restated list of three", KeysRead, 19},
		{"counts, one more of many values", KeysRead, 13},
		{"counts, a complete list of three", KeysRead, 23},

		// query: what a cluster with editions adds to a write whose source is not preferred.
		{"hints, whether a claim is preferred", KeysRead, 2},

		// query/recall
		{"a context in a scope of 2,000 facts", KeysRead, 6390},

		// index: whatever number of claims is stored; opening a view takes none.
		{"point read", KeysRead, 2},
		{"skeptic, 7 values", KeysRead, 15},
		{"consensus, 7 values", KeysRead, 15},
		{"layered, 7 values", KeysRead, 15},
		{"all API keys, after a write that changes none", KeysRead, 0},
		{"page of 100", KeysRead, 202},
		{"page of 100, by question", KeysRead, 202},
		{"hints, a new source for each of 7 values in turn", KeysRead, 93},
		{"hints, a new source for each repetition", KeysRead, 143},
		{"hints, one source and new values", KeysRead, 9},
		{"hints, one source and two values in turn", KeysRead, 10},
		{"hints, 50 signers on one source", KeysRead, 9},
		{"hints, 8 signers with a new source for each claim", KeysRead, 360},
		{"hints, 100 signers with a source each", KeysRead, 967},
		{"store a claim of a new voice", KeysWritten, 19},
		{"store a claim of a new voice, of 100 in a batch", KeysWritten, 10.9},
		{"store a claim of a known voice", KeysWritten, 19},
		{"store a claim of a known voice, of 100 in a batch", KeysWritten, 12.2},
	}
}
