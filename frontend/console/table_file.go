package console

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/console/tableview"
)

// tableFilePath takes the parameters of GET /v1/table.
const tableFilePath = tableview.Path + "/file"

// byteOrderMark makes Excel read a CSV file as UTF-8.
const byteOrderMark = "\ufeff"

// tableFile lets the API stream a table to the visitor, for as long as that takes. A refusal
// is shown above the table.
func (c *Console) tableFile(v *visit) (*page, error) {
	_, api, err := c.session(v.r)
	if err != nil {
		return nil, err
	}
	request := v.r.Clone(v.r.Context())
	request.URL.Path, request.URL.RawPath = "/v1/table", ""
	w := &unlessRefused{ResponseWriter: v.w}
	if v.Param("format") == "csv" {
		w.preamble = byteOrderMark
	}
	api.ServeHTTP(w, request)
	if w.refusedWith == 0 {
		return nil, nil
	}
	v.w.Header().Del("Content-Length")
	refusal := new(client.Error)
	if err := json.Unmarshal(w.problem.Bytes(), &refusal.Problem); err != nil {
		return nil, fmt.Errorf("the table was refused, and the reason cannot be read: %w", err)
	}

	refusal.Field = "" // the visitor has filled in none
	back := tableview.Path
	if from, err := url.Parse(v.r.Referer()); err == nil && from.Path == tableview.Path {
		back = from.RequestURI()
	}
	c.showAgain(v, &refusedForm{problemView: explain(refusal)}, back)
	return nil, nil
}

// unlessRefused passes a response on, but keeps one with an error status to itself.
type unlessRefused struct {
	http.ResponseWriter
	// refusedWith is that status, or 0.
	refusedWith int
	problem     bytes.Buffer
	// preamble is sent before the first bytes.
	preamble string
}

func (w *unlessRefused) WriteHeader(status int) {
	if status >= http.StatusBadRequest {
		w.refusedWith = status
		return
	}
	w.ResponseWriter.WriteHeader(status)
}

func (w *unlessRefused) Write(p []byte) (int, error) {
	if w.refusedWith != 0 {
		return w.problem.Write(p)
	}

	if w.preamble != "" {
		if _, err := io.WriteString(w.ResponseWriter, w.preamble); err != nil {
			return 0, err
		}
		w.preamble = ""
	}
	return w.ResponseWriter.Write(p)
}

// Unwrap lets the API flush, and extend the deadline of a long file.
func (w *unlessRefused) Unwrap() http.ResponseWriter { return w.ResponseWriter }
