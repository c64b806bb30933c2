package httpapi

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/records"
)

func checkpointRoute() route {
	return proofRoute(route{
		path: "/v1/log/checkpoint", access: auth.Read, scope: noSubject, handler: (*Server).checkpoint,
		citesAll: always,
		id:       "checkpoint", summary: "A signed checkpoint of the history",
		description: "The size and root of the Merkle tree over all stored records, signed by this node. docs/reference/signing.md has the formats.",
		answers:     []answerDoc{{http.StatusOK, "The checkpoint.", v1.MediaJSON, "CheckpointResponse"}},
	})
}

func consistencyRoute() route {
	from := treeSizeParam("from", "The size of the older checkpoint.")
	from.required, from.example = true, "0"
	return proofRoute(route{
		path: "/v1/log/consistency", access: auth.Read, scope: noSubject, handler: (*Server).proveConsistency,
		citesAll: always,
		id:       "proveConsistency", summary: "The proof that one checkpoint extends another",
		params:  []paramDoc{from, treeSizeParam("to", "The size of the newer checkpoint; by default the present size.")},
		answers: []answerDoc{{http.StatusOK, "The proof.", v1.MediaJSON, "ConsistencyProof"}},
		codes:   []string{v1.CodeMissingParameter, v1.CodeNotFound},
	})
}

func inclusionRoute() route {
	return proofRoute(route{
		path: "/v1/log/inclusion/:hash", access: auth.Read, scope: byHash, handler: (*Server).proveInclusion,
		citesAll: always,
		id:       "proveInclusion", summary: "The proof that a checkpoint includes a claim",
		params:  []paramDoc{hashParamDoc(v1.HashOfClaim), treeSizeParam("size", "The size of the checkpoint; by default the present size.")},
		answers: []answerDoc{{http.StatusOK, "The proof.", v1.MediaJSON, "InclusionProof"}},
		codes:   []string{assertion.CodeHashInvalid, v1.CodeAssertionNotFound, v1.CodeErased, v1.CodeNotFound},
	})
}

func logRecordsRoute() route {
	return proofRoute(route{
		path: "/v1/log/records", access: auth.Audit, handler: (*Server).logRecords,
		weight: unlimitedWeight,
		id:     "logRecords", summary: "Every leaf of the tree, with the record that this node stores for it",
		description: "Streams NDJSON: a checkpoint, a line for each leaf and for each record without one, and `{\"end\":true}`. An answer without that line is not whole. It counts as an export while it runs.",
		params: []paramDoc{{in: inQuery, name: "expired", schema: `{"type":"boolean","default":false}`, example: "true",
			description: "Has no effect. Clients of version 0.10 send it."}},
		answers: []answerDoc{{http.StatusOK, "The lines.", v1.MediaNDJSON, ""}},
		codes:   []string{v1.CodeOverloaded},
	})
}

// proofRoute adds what the routes of the tree have in common.
func proofRoute(r route) route {
	r.method, r.tag = http.MethodGet, tagHistory
	r.params = append(r.params, consistencyParams()...)
	r.codes = slices.Concat(r.codes, readCodes(), []string{v1.CodeFormatTooLow})
	return r
}

func treeSizeParam(name, description string) paramDoc {
	return paramDoc{in: inQuery, name: name, schema: fmt.Sprintf(`{"type":"integer","minimum":0,"maximum":%d}`, maxTreeSize), description: description}
}

// maxTreeSize is the largest integer that every reader of JSON can hold.
const maxTreeSize uint64 = 1<<53 - 1

// treeSize reads a number of leaves, and returns a function that gives it, or by default the size in a view.
func (q *queryString) treeSize(name string) func(View) uint64 {
	if !q.Has(name) {
		return View.TreeSize
	}
	size, err := strconv.ParseUint(q.Get(name), 10, 64)
	if err != nil || size > maxTreeSize {
		q.refuse(fault.Invalid(name, "not a number of leaves", "give the size of a checkpoint"))
	}
	return func(View) uint64 { return size }
}

// prove answers with what is made from one view.
func prove[Response any](c *call, demand cluster.Consistency, from func(View) (Response, error)) error {
	if c.query.err != nil {
		return c.query.err
	}
	var result query.Result[Response]
	err := c.server.withView(c.waitContext(), demand, func(v View) (err error) {
		if err := c.AwaitTurn(c.waitContext()); err != nil {
			return err
		}

		result.Index = v.Applied().Index
		result.Response, err = from(v)
		return err
	})
	if err != nil {
		return err
	}
	return answerRead(c, query.Options{Consistency: demand}, result)
}

// signedRead reads the consistency of a read whose answer the node signs. As for a receipt, the
// state must list the node's key.
func (q *queryString) signedRead() cluster.Consistency {
	demand := q.consistency()
	demand.Receipt = true
	return demand
}

func (s *Server) checkpoint(c *call) error {
	return prove(c, c.query.signedRead(), func(v View) (*v1.CheckpointResponse, error) { return s.prover.Checkpoint(c.waitContext(), v) })
}

func (s *Server) proveConsistency(c *call) error {
	if !c.query.Has("from") {
		c.query.refuse(missing("from", "give the size of the older checkpoint"))
	}
	from, to := c.query.treeSize("from"), c.query.treeSize("to")
	return prove(c, c.query.consistency(), func(v View) (*v1.ConsistencyProof, error) {
		return s.prover.Consistency(c.waitContext(), v, from(v), to(v))
	})
}

func (s *Server) proveInclusion(c *call) error {
	hash, size := c.hashInPath(), c.query.treeSize("size")
	return prove(c, c.query.consistency(), func(v View) (*v1.InclusionProof, error) {
		claim, err := records.ClaimInScope(v, hash, c.scope)
		if err != nil {
			return nil, explainUnprovable(v, err)
		}
		return s.prover.Inclusion(c.waitContext(), v, claim.Commit.Position, size(v))
	})
}

// explainUnprovable says that a claim which is not found may have expired. The node cannot tell, since it keeps only
// the hash of the claim's leaf.
func explainUnprovable(v View, err error) error {
	state := v.Expiry()
	if state.Expired == 0 || !errors.Is(err, cluster.ErrNotFound) || errors.Is(err, cluster.ErrErased) {
		return err
	}

	horizon := time.Unix(int64(state.Logged.Time), 0).UTC().Format(time.RFC3339)
	return &fault.Error{Code: v1.CodeAssertionNotFound,
		Detail: fmt.Sprintf("%s; if it was stored by %s and has been replaced, it may have expired, and no new proof of it can be made", fault.Of(err).Detail, horizon),
		Fix:    "check the hash, or use a proof or receipt that was saved earlier, which still verifies"}
}

func (s *Server) logRecords(c *call) error {
	c.query.flag("expired", false) // only checked
	var head *v1.CheckpointResponse
	return s.streamState(c, c.query.signedRead(), assertion.AuditEvent{Action: "log_records"},
		func(v View) (err error) {
			head, err = s.prover.Checkpoint(c.waitContext(), v)
			return err
		},
		func(v View, to io.Writer) error { return proof.WriteRecords(to, head, v.WalkTree) })
}
