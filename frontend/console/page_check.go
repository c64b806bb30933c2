package console

import (
	"fmt"
	"io"
	"net/http"

	"github.com/stemedb/stemedb/api/receipt"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/frontend/prooffile"
)

// downloadProof sends the answer of a question's page as a file for people to read.
func downloadProof(v *visit) (*page, error) {
	query, err := v.askedQuestion()
	if err != nil {
		return nil, err
	}
	query.Receipt = true
	found, err := v.api.Answer(v.ctx, query)
	if err != nil {
		return nil, err
	}
	file, err := prooffile.Make(v.ctx, v.api, found)
	if err != nil {
		return nil, err
	}
	v.w.Header().Set("Content-Type", "text/html; charset=utf-8")
	v.w.Header().Set("Content-Disposition", fmt.Sprintf(`attachment; filename="proof-%d.html"`, found.Index))
	_, _ = v.w.Write(file) // fails only if the browser has left
	return nil, nil
}

// checkView is the outcome of checking a proof: a Fault, or else what Node has signed.
type checkView struct {
	File, Fault string
	Node        string
	Signed      *v1.ReceiptStatement
	Question    question
}

func checkPage(*visit) (*page, error) { return &page{Template: "check", Title: "Check a proof"}, nil }

func (c *Console) checkProof(v *visit) (*page, error) {
	content, name, done, err := c.receive(v, "stemectl answer verify-receipt")
	if err != nil {
		return nil, err
	}
	defer done()
	file, err := io.ReadAll(content)
	if err != nil {
		return nil, err
	}
	if prooffile.Values(file) > maxDecodedValues {
		return nil, &refusal{http.StatusRequestEntityTooLarge, "The proof has more claims than this page can check. Use stemectl answer verify-receipt for it."}
	}
	keys, err := v.api.NodeKeys(v.ctx, v.consistency())
	if err != nil {
		return nil, err
	}
	view := checkView{File: name}
	signed, _, err := prooffile.Verify(file)
	if err == nil {
		view.Node, err = keys.NodeOf(signed.Statement.ClusterID, signed.NodeKey)
	}
	if err == nil {
		err = receipt.CheckRevocations(signed, keys)
	}
	if err != nil {
		view.Fault = err.Error()
		return &page{Template: "check", Title: "The proof does not hold", Status: http.StatusUnprocessableEntity, Data: view}, nil
	}
	view.Signed, view.Question = &signed.Statement, question{signed.Statement.Subject, signed.Statement.Predicate}
	return &page{Template: "check", Title: "The proof holds", Data: view}, nil
}
