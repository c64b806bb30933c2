package api

import (
	"errors"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

func declareEpochRoute() route {
	return accept(v1.MaxAssertBytes, decoded(assertion.DecodeEpochJSON), route{
		path: "/v1/epoch", access: auth.Write,
		id: "epoch", tag: tagKnowledge, summary: "Declare an epoch",
		description: "Signed. Claims name an epoch by its hash. Only the agent of an epoch may supersede it.",
		body:        entryBody("EpochContent", exampleJSON(exampleEpoch())),
		codes:       append(signedCodes(), assertion.CodeEpochInvalid, v1.CodeTargetNotFound, v1.CodeNotOwner),
	})
}

func epochRoute() route {
	return read(planEpoch, route{
		path: "/v1/epochs/:hash", access: auth.Read, endpoint: "epochs",
		id: "readEpoch", tag: tagKnowledge, summary: "One epoch",
		params:  slices.Concat([]paramDoc{hashParamDoc(v1.HashOfEpoch)}, pastParams()),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "Epoch"}},
		codes:   []string{assertion.CodeHashInvalid, v1.CodeNotFound},
	})
}

func planEpoch(c *call) readPlan {
	hash := c.hashInPath()
	return func(r reader) (any, error) {
		epoch, err := r.view.Epoch(hash)
		if errors.Is(err, cluster.ErrNotFound) {
			return nil, &fault.Error{Code: v1.CodeNotFound, Field: "hash", Detail: "there is no epoch of this hash", Fix: "check the hash"}
		}
		if err != nil {
			return nil, err
		}
		out := v1.Epoch{Hash: hash, Epoch: *epoch.Entry, Authority: epoch.Authority, Commit: v1.FromCommit(epoch.Commit)}
		superseded, err := r.view.SupersededEpochs()
		if by, ok := superseded[hash]; ok {
			out.SupersededBy = &by
		}
		return out, err
	}
}
