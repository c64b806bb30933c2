package console

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/advice"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// What an uploaded table may cost the node. Larger ones are for stemectl import.
const (
	concurrentUploads = 2
	maxUploadBytes    = 16 << 20
	maxUnpackedBytes  = 64 << 20
	maxImportColumns  = 200
	maxImportClaims   = 100_000
	maxClaimBytes     = 2 * maxUnpackedBytes
	maxComparedClaims = 3 * maxImportClaims
	// maxEarlierTimes bounds the dates under which the browser has seen a file.
	maxEarlierTimes = 20
	// maxDecodedValues bounds the JSON within an upload, each value of which can take hundreds of bytes.
	maxDecodedValues = 200_000
	// maxFieldsBytes leaves space beside the file for the form, with the signatures of all claims.
	maxFieldsBytes = 1<<20 + maxImportClaims*signedHashBytes
)

// importView is what was made of an uploaded file: a Plan, or else a Problem.
type importView struct {
	Form    *importForm
	Plan    *mapping.Plan
	Problem string
	// Ways are those on from a Problem that is an ambiguity, or else the spellings that are offered.
	Ways    []table.Way
	Overlap *advice.Overlap
	// Earlier is the latest import of the table's first sources, if there is one.
	Earlier *v1.Import
	// Edition is what the file would change as an edition. Obstacle says why it cannot be one yet.
	Edition  *importer.EditionReport
	Obstacle string
	// Changes is the digest of all that the Edition would change.
	Changes string
	Notes   []string
	// Losses say what would be left out or replaced.
	Losses []string
	// Forbidden counts the claims that the API key may not write, and Kept the others that the node would refuse for their signer.
	Forbidden, Kept int

	input *mapping.Input
}

func importPage(*visit) (*page, error) {
	return &page{Template: "import", Title: "Import a table"}, nil
}

// upload reads the posted table for respond. The node keeps nothing between
// requests, so each of them carries the file and the form.
func (c *Console) upload(respond func(*visit, importView) (*page, error)) http.Handler {
	return c.readUpload(false, respond)
}

// preview is like upload, but also proposes to read the file of a known source as last time.
func (c *Console) preview() http.Handler { return c.readUpload(true, previewImport) }

func (c *Console) readUpload(isPreview bool, respond func(*visit, importView) (*page, error)) http.Handler {
	return c.page(func(v *visit) (*page, error) {
		if !v.Writer() {
			return nil, &refusal{http.StatusForbidden, v.WhyNoWriter()}
		}
		content, name, done, err := c.receive(v, "stemectl import")
		if err != nil {
			return nil, err
		}
		defer done()
		whole, cancel := v.atLength()
		defer cancel()
		ctx, cancelReading := context.WithTimeout(whole, pageTimeout)
		defer cancelReading()
		v.ctx = ctx

		sum := sha256.New()
		if _, err := io.Copy(sum, io.NewSectionReader(content, 0, content.Size())); err != nil {
			return nil, err
		}
		form, err := readImportForm(v.r.PostForm, fmt.Sprintf("%.8x", sum.Sum(nil)), isPreview)
		if err != nil {
			return nil, err
		}

		view := importView{Form: form}
		file, err := table.Unpack(ctx, content, name, view.Form.Get("member"),
			table.Resources{MaxBytes: maxUnpackedBytes, MaxRows: maxImportClaims, TempDir: c.config.TempDir})
		if err == nil {
			defer file.Close()
			view.input = &mapping.Input{File: file, Path: name}
			view.Plan, err = v.planImport(view.input, view.Form)
		}
		if errors.Is(err, context.DeadlineExceeded) {
			view.Problem = "Reading the file takes too long here: use stemectl import."
		} else if doubt, ok := errors.AsType[*table.Ambiguity](err); ok {
			view.Problem, view.Ways = sentence(doubt.Problem), doubt.Ways
		} else if err != nil {
			view.Problem = err.Error()
		}
		v.ctx = whole
		return respond(v, view)
	})
}

// receive waits for a slot and parses a form with a file, which stays in memory until done is called.
// command is what to use instead for a file that is too large.
func (c *Console) receive(v *visit, command string) (content *io.SectionReader, name string, done func(), err error) {
	select {
	case c.uploads <- struct{}{}:
	case <-v.ctx.Done():
		return nil, "", nil, v.ctx.Err()
	case <-time.After(pageTimeout / 4):
		return nil, "", nil, v.busy("This node is busy with other files.")
	}
	done = func() { <-c.uploads }
	if content, name, err = v.uploadedFile(command); err != nil {
		done()
	}
	return content, name, done, err
}

func (v *visit) uploadedFile(command string) (content *io.SectionReader, name string, err error) {
	const limit = maxUploadBytes + maxFieldsBytes
	tooLarge := &refusal{http.StatusRequestEntityTooLarge, fmt.Sprintf("The file is larger than %d MiB. Use %s for it.", maxUploadBytes>>20, command)}
	v.r.Body = http.MaxBytesReader(v.w, v.r.Body, limit)
	err = v.r.ParseMultipartForm(limit)
	if _, beyond := errors.AsType[*http.MaxBytesError](err); beyond {
		return nil, "", tooLarge
	}
	if err != nil {
		return nil, "", badRequest("The file did not arrive whole (%v). Try again, or use %s.", err, command)
	}
	file, header, err := v.r.FormFile("file")
	if err != nil {
		return nil, "", badRequest("Choose a file first.")
	}
	if header.Size > maxUploadBytes {
		return nil, "", tooLarge
	}
	return io.NewSectionReader(file, 0, header.Size), header.Filename, nil
}

func (v *visit) planImport(in *mapping.Input, form *importForm) (*mapping.Plan, error) {
	if in.File.HasPrefix(export.Magic) {
		return nil, errors.New("this is an export, whose claims are signed already: use stemectl import")
	}
	chosen, err := v.chooseMapping(in.File, form)
	if err != nil {
		return nil, err
	}
	if seconds, err := strconv.ParseInt(form.Get("modified"), 10, 64); err == nil {
		in.Modified = time.Unix(seconds, 0)
	}
	for _, field := range first(maxEarlierTimes, strings.Fields(form.Get("modified_before"))) {
		if seconds, err := strconv.ParseUint(field, 10, 64); err == nil {
			in.EarlierTimes = append(in.EarlierTimes, seconds)
		}
	}
	if form.Get("edition") != "" && !v.Leaderless {
		in.Basis = &basis.ClusterLookup{Node: v.api}
	} else if !v.Leaderless {
		in.Lookup = &basis.ClusterLookup{Node: v.api}
	}

	plan, err := in.Plan(v.ctx, chosen, "")
	if err == nil && (plan.Claims > maxImportClaims || plan.Bytes > maxClaimBytes) {
		return nil, fmt.Errorf("the table gives %s of about %d MiB, but this page takes %s and %d MiB: skip columns, or use stemectl import",
			count(plan.Claims, "claim"), plan.Bytes>>20, count(maxImportClaims, "claim"), maxClaimBytes>>20)
	}
	return plan, err
}

// chooseMapping returns the mapping with which the source was last read, or else the one in the form's controls.
func (v *visit) chooseMapping(file *table.File, form *importForm) (none mapping.Mapping, _ error) {
	form.propose("source", form.Get("next_of"))
	if form.isPreview && form.Get("next_of") != "" { // the next file of a source takes the place of the last
		form.propose("edition", "on")
	}

	known, err := v.recall(form, nil)
	if err != nil {
		return none, err
	}
	if known == nil || known.Mapping == nil {
		t, err := v.openUpload(file, form)
		if err != nil {
			return none, err
		}

		if known == nil && form.isPreview && slices.Contains(form.Columns, form.Get("source_column")) {
			known, err = v.recall(form, t)
		}
		if err != nil {
			return none, err
		}
	}
	if known == nil {
		return form.mapping()
	}

	form.Last = &lastMapping{Settings: known}
	form.Set("known", known.Source)
	switch {
	case known.Mapping != nil:
		return v.followLastMapping(file, form)
	case form.Get("new_mapping") == "":
		return none, fmt.Errorf("the mapping of the source %s %s, so none is proposed: use stemectl import with --mapping FILE, "+
			"or choose another mapping below", table.Quote(known.Source), known.Withheld.Explain())
	}
	return form.mapping()
}

// openUpload finds the layout of a file, and gives the form its columns.
func (v *visit) openUpload(file *table.File, form *importForm) (*table.Table, error) {
	form.Columns = nil
	options, err := form.fileOptions()
	if err != nil {
		return nil, err
	}
	t, err := table.Open(v.ctx, file, options, nil)
	if err != nil {
		return nil, err
	}

	if err := t.CheckSheets(); err != nil {
		return nil, err
	}

	if form.proposes && !form.IsChosen("rows") && options.Rows == "" {
		path, err := advice.FindRows(v.ctx, t)
		if err != nil {
			return nil, err
		}
		if path != "" {
			form.propose("rows", path)
			return v.openUpload(file, form)
		}
	}

	t, err = t.WithInnerFields(v.ctx)
	if err != nil {
		return nil, err
	}
	return t, v.adoptColumns(form, t)
}

// isSubject reports whether there are claims on a name, as far as the visitor may know.
func (v *visit) isSubject(name string) bool {
	found, err := v.api.Query(v.scanning(), v.about(question{Subject: name}, 1))
	return err == nil && len(found.Assertions) > 0
}

func previewImport(v *visit, view importView) (*page, error) {
	if view.Plan != nil {
		if err := v.advise(&view); err != nil {
			return nil, err
		}
	}
	return &page{Template: "import", Title: "Import a table", Data: view}, nil
}

// advise compares a plan with what is stored.
func (v *visit) advise(view *importView) error {
	const sourcesLookedUp = 5
	view.Losses = lossesInFile(view.Plan)
	v.offerSpellings(view)

	overlap, err := advice.CheckOverlap(v.ctx, view.Plan, v.api, client.Query{Subject: v.scope(), Consistency: v.consistency()})
	if err == nil {
		view.Overlap = overlap
	} else if !errors.Is(err, client.Code(v1.CodeOutOfScope)) { // checkRights reports those subjects
		return err
	}
	if v.Leaderless || !view.Form.HasSource() {
		return nil
	}

	keys, err := v.browserKeys(view.Form.Values)
	if err != nil {
		return err
	}
	if err := v.checkRights(view, keys); err != nil {
		return err
	}
	if view.Forbidden > 0 && view.Writable() == 0 {
		return nil
	}

	if keys.OnlyOwn && len(overlap.Sources) > 1 {
		view.Notes = append(view.Notes, "your API key is bound to one signing key, so the lenses that learn how reliable each agent is cannot tell these sources apart")
	}
	for _, source := range first(sourcesLookedUp, overlap.Sources) {
		made, err := v.api.Imports(v.ctx, new(client.SourceHash(source)), "", sourcesLookedUp)
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(made.Imports, func(one v1.Import) bool { return one.State != v1.ImportUndone }); i >= 0 {
			view.Earlier = &made.Imports[i]
			break
		}
	}
	if view.Form.Get("edition") != "" {
		return v.compareEdition(view, keys)
	}

	if err := v.checkSigners(view, keys); err != nil {
		return err
	}
	if view.Earlier == nil || view.Writable() == 0 {
		return nil
	}
	return v.findReplaced(view, keys)
}

// compareEdition shows what an edition would change, also if it may not do so without consent.
func (v *visit) compareEdition(view *importView, keys *importer.Remote) error {
	options := v.importOptions(view.Form)
	options.Warned = func(note string) { view.Notes = noteOnce(view.Notes, note) }
	changes := collectChanges(options)

	summary, err := keys.Preview(v.ctx, view.Plan, options)
	view.Edition, view.Changes = summary.Edition, changes.digest()
	if errors.Is(err, importer.ErrNoEdition) || errors.Is(err, importer.ErrQuota) {
		view.Obstacle, err = obstacle(err), nil
	}
	return err
}

// OffersTakeOver reports whether the importer names a take-over as a way on, or the visitor has chosen it.
func (view importView) OffersTakeOver() bool {
	advises := func(message string) bool { return strings.Contains(message, "--take-over") }
	return view.Form.Get("take_over") != "" || advises(view.Obstacle) || slices.ContainsFunc(view.Notes, advises)
}

// noteOnce adds a note to a short list that lacks it.
func noteOnce(notes []string, note string) []string {
	const most = 20
	switch {
	case slices.Contains(notes, note), len(notes) > most:
		return notes
	case len(notes) == most:
		note = "there are more notes"
	}
	return append(notes, note)
}

func downloadRefusals(v *visit, view importView) (*page, error) {
	if view.Plan == nil {
		return nil, badRequest("%s", view.Form.Worded(view.Problem))
	}
	v.w.Header().Set("Content-Type", "application/octet-stream")
	v.w.Header().Set("Content-Disposition", fmt.Sprintf(`attachment; filename="refused.%s"`, view.Plan.RefusalFormat()))
	write := view.Plan.RefusalWriter(v.w)
	if err := view.Plan.Each(v.ctx, func(row mapping.MappedRow) (err error) {
		for _, refused := range row.Refusals {
			err = errors.Join(err, write(refused))
		}
		return err
	}); err != nil {
		panic(http.ErrAbortHandler) // so that half a file cannot pass for a whole one
	}
	return nil, nil
}
