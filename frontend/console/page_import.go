package console

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/importer"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// What an uploaded table may cost the node. Larger ones are for stemectl import.
const (
	concurrentUploads = 2
	maxUploadBytes    = 16 << 20
	maxUnpackedBytes  = 64 << 20
	maxImportColumns  = 200
	maxImportClaims   = 100_000
)

// importView is what was made of an uploaded file: a Plan, or else a Problem.
type importView struct {
	Form    *importForm
	Plan    *importer.Plan
	Problem string
}

func importPage(*visit) (*page, error) {
	return &page{Template: "import", Title: "Import a table"}, nil
}

// upload reads the posted table for respond. The node keeps nothing between
// requests, so each of them carries the file and the form.
func (c *Console) upload(respond func(*visit, importView) (*page, error)) http.Handler {
	return c.page(func(v *visit) (*page, error) {
		if !v.Writer() {
			return nil, &refusal{http.StatusForbidden, "Your API key may only read. Sign in with one that has the role write."}
		}
		ctx, cancel := context.WithTimeout(v.ctx, pageTimeout)
		defer cancel()
		v.ctx = ctx
		select {
		case c.uploads <- struct{}{}:
			defer func() { <-c.uploads }()
		case <-time.After(pageTimeout / 4):
			return nil, &refusal{http.StatusServiceUnavailable, "This node is busy with other files. Try again in a moment."}
		}
		content, name, err := v.uploadedFile()
		if err != nil {
			return nil, err
		}
		view := importView{Form: &importForm{Values: v.r.PostForm}}
		file, err := table.Unpack(ctx, content, name, view.Form.Get("member"),
			table.Resources{MaxBytes: maxUnpackedBytes, MaxRows: maxImportClaims, TempDir: c.config.TempDir})
		if err == nil {
			defer file.Close()
			view.Plan, err = planImport(ctx, file, view.Form, v.now)
		}
		if errors.Is(err, context.DeadlineExceeded) {
			view.Problem = "Reading the file takes too long here: use stemectl import."
		} else if err != nil {
			view.Problem = err.Error()
		}
		return respond(v, view)
	})
}

// uploadedFile parses the form, which stays in memory.
func (v *visit) uploadedFile() (content *io.SectionReader, name string, err error) {
	const limit = maxUploadBytes + 1<<20 // with space for the fields
	v.r.Body = http.MaxBytesReader(v.w, v.r.Body, limit)
	err = v.r.ParseMultipartForm(limit)
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		return nil, "", &refusal{http.StatusRequestEntityTooLarge,
			fmt.Sprintf("The file is larger than %d MiB. Use stemectl import for it.", maxUploadBytes>>20)}
	}
	if err != nil {
		return nil, "", badRequest("The file did not arrive whole (%v). Try again, or use stemectl import.", err)
	}
	file, header, err := v.r.FormFile("file")
	if err != nil {
		return nil, "", badRequest("Choose a file first.")
	}
	return io.NewSectionReader(file, 0, header.Size), header.Filename, nil
}

func planImport(ctx context.Context, file *table.File, form *importForm, now time.Time) (*importer.Plan, error) {
	if file.HasPrefix(export.Magic) {
		return nil, errors.New("this is an export, whose claims are signed already: use stemectl import")
	}
	options, err := form.fileOptions()
	if err != nil {
		return nil, err
	}
	t, err := table.Open(ctx, file, options, nil)
	if err != nil {
		return nil, err
	}
	if err := form.adopt(t.Columns, now); err != nil {
		return nil, err
	}
	mapper, err := form.mapper(options)
	if err != nil {
		return nil, err
	}
	plan, err := importer.NewPlan(ctx, file, mapper)
	if err == nil && plan.Claims > maxImportClaims {
		return nil, fmt.Errorf("the table gives %d claims, more than %d: skip columns, or use stemectl import",
			plan.Claims, maxImportClaims)
	}
	return plan, err
}

func previewImport(_ *visit, view importView) (*page, error) {
	return &page{Template: "import", Title: "Import a table", Data: view}, nil
}

// downloadClaims streams the unsigned claims to the script.
func downloadClaims(v *visit, view importView) (*page, error) {
	switch {
	case view.Plan == nil:
		return nil, badRequest("%s", view.Problem)
	case !view.Form.HasSource():
		return nil, badRequest("Name the source of the table.")
	}
	if signer, err := assertion.ParseAgentID(view.Form.Get("signer")); err == nil {
		if err := importer.CheckQuota(v.ctx, view.Plan, v.api, signer); errors.Is(err, importer.ErrQuota) {
			return nil, &refusal{http.StatusTooManyRequests, "Nothing was stored, because " + err.Error()}
		} else if err != nil {
			return nil, err
		}
	}
	v.w.Header().Set("Content-Type", v1.MediaJSON)
	fmt.Fprintf(v.w, `{"refused":%d,"claims":[`, view.Plan.Refused)
	encoder, separator := json.NewEncoder(v.w), ""
	streamRows(v, view.Plan, func(row importer.MappedRow) (err error) {
		for _, claim := range row.Claims {
			fmt.Fprint(v.w, separator)
			separator, err = ",", errors.Join(err, encoder.Encode(claim))
		}
		return err
	})
	fmt.Fprint(v.w, "]}")
	return nil, nil
}

func downloadRefusals(v *visit, view importView) (*page, error) {
	if view.Plan == nil {
		return nil, badRequest("%s", view.Problem)
	}
	v.w.Header().Set("Content-Type", "application/octet-stream")
	v.w.Header().Set("Content-Disposition", fmt.Sprintf(`attachment; filename="refused.%s"`, view.Plan.RefusalFormat()))
	write := view.Plan.RefusalWriter(v.w)
	streamRows(v, view.Plan, func(row importer.MappedRow) (err error) {
		for _, refused := range row.Refusals {
			err = errors.Join(err, write(refused))
		}
		return err
	})
	return nil, nil
}

// streamRows breaks the connection on an error, so that half an answer cannot pass
// for a whole one.
func streamRows(v *visit, plan *importer.Plan, write func(importer.MappedRow) error) {
	if err := plan.Each(v.ctx, write); err != nil {
		panic(http.ErrAbortHandler)
	}
}
