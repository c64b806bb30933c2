package laws

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"io"
	"mime/multipart"
	"net/http"
	"path/filepath"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
)

// upload stores the file of a source as an edition through the console. It does what the script in the browser does,
// with a signing key that only the browser has.
func (d *delivery) upload(w *world, s source) {
	d.Helper()
	keyring, err := client.OpenKeyring(filepath.Join(d.dir, "browser"))
	d.check(err)
	key, err := keyring.Key(d.prefix + s.name)
	d.check(err)
	agents := map[string]assertion.AgentID{d.prefix + s.name: assertion.AgentID(key.Public().(ed25519.PublicKey))}
	file, fields := w.csv(s, d.prefix), d.form(w, s)
	fields["keys"] = string(d.json(map[string]any{"agents": agents}))

	var toSign importer.ToSign
	d.check(json.Unmarshal(d.postForm("/console/import/prepare", fields, map[string]string{"file": file}), &toSign))
	var signatures []byte
	for _, source := range toSign.Sources {
		for _, hash := range source.Hashes {
			signatures = append(append(signatures, hash[:]...), ed25519.Sign(key, hash[:])...)
		}
	}
	if toSign.Journal != nil {
		fields["keys"] = string(d.json(map[string]any{"agents": agents, "journals": map[string]any{toSign.JournalName: toSign.Journal}}))
	}
	lines := json.NewDecoder(bytes.NewReader(d.postForm("/console/import/run", fields, map[string]string{"file": file, "signatures": string(signatures)})))
	for lines.More() {
		var line struct {
			Steps   []assertion.ImportStep `json:"steps"`
			Hashes  []assertion.Hash       `json:"hashes"`
			AsAdmin bool                   `json:"as_admin"`
			Error   string                 `json:"error"`
		}
		d.check(lines.Decode(&line))
		if line.Error != "" {
			d.Fatalf("the console says: %s", line.Error)
		}
		for i := range line.Steps {
			line.Steps[i].Signature = assertion.SignatureBytes(ed25519.Sign(key, line.Hashes[i][:]))
		}
		if len(line.Steps) > 0 {
			d.post("/v1/imports", map[string]any{"steps": line.Steps, "as_admin": line.AsAdmin})
		}
	}
}

// form has the fields of the import page that read a file as world.mapping does.
func (d *delivery) form(w *world, s source) map[string]string {
	var splits []string
	fields := map[string]string{"source": d.prefix + s.name, "source_class": s.class, "confidence": s.confidence,
		"subject_column": "id", "type:date": "skip", "edition": "on", "allow_removals": "on"}
	if w.dated {
		fields["timestamp_column"] = "date"
	}
	for _, p := range w.predicates {
		name := d.prefix + p.name
		switch {
		case p.numeric && s.numbers:
			fields["type:"+name] = "number"
		case !s.auto:
			fields["type:"+name] = "text"
		}
		if p.lists {
			splits = append(splits, name+`: {split: ";", ordered: false}`)
		}
	}
	fields["recipe"] = "keep_last: true\ncolumns: {" + strings.Join(splits, ", ") + "}"
	fields["header"] = d.headerDigest(w.csv(s, d.prefix))
	return fields
}

// headerDigest returns the hidden field by which the console knows that its proposal for a file has been seen.
func (d *delivery) headerDigest(file string) string {
	page := string(d.postForm("/console/import", nil, map[string]string{"file": file}))
	_, rest, _ := strings.Cut(page, `name="header" value="`)
	digest, _, _ := strings.Cut(rest, `"`)
	if digest == "" {
		d.Fatalf("the preview has no digest of the header:\n%s", page)
	}
	return digest
}

func (d *delivery) postForm(path string, fields, files map[string]string) []byte {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	for name, value := range fields {
		d.check(form.WriteField(name, value))
	}
	for name, content := range files {
		part, err := form.CreateFormFile(name, name+".csv")
		d.check(err)
		_, err = io.WriteString(part, content)
		d.check(err)
	}
	d.check(form.Close())
	return d.postAs(form.FormDataContentType(), path, body.Bytes())
}

func (d *delivery) postAs(mediaType, path string, body []byte) []byte {
	response, err := http.Post(d.url+path, mediaType, bytes.NewReader(body))
	d.check(err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	d.check(err)
	if response.StatusCode >= http.StatusBadRequest {
		d.Fatalf("%s: %s %s", path, response.Status, text)
	}
	return text
}
