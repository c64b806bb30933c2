// Package consoletest lets tests import a table through the console without a browser. It does what the
// console's script does, with a signing key that the node never sees.
package consoletest

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"mime/multipart"
	"net/http"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer"
)

// Upload is a filled-in import page.
type Upload struct {
	// URL is that of a node without authentication.
	URL string
	// Key signs for the source in Fields.
	Key ed25519.PrivateKey
	// File is the content of a CSV file.
	File   string
	Fields map[string]string
}

// Result is what the page shows after an import.
type Result struct {
	importer.Summary
	Remarks []string
}

// Run signs and stores the table.
func (u Upload) Run() (Result, error) {
	keys := map[string]any{"agents": map[string]assertion.AgentID{u.Fields["source"]: assertion.AgentOf(u.Key)}}
	fields := maps.Clone(u.Fields)
	fields["state"] = "" // as after a preview that has proposed nothing
	answer, err := u.postSigned("/console/import/prepare", fields, keys, nil)
	if err != nil {
		return Result{}, err
	}

	var prepared struct {
		importer.ToSign
		Times map[string]string `json:"times"`
	}
	if err := json.Unmarshal(answer, &prepared); err != nil {
		return Result{}, err
	}
	maps.Copy(fields, prepared.Times)
	if prepared.Journal != nil {
		keys["journals"] = map[string]any{prepared.JournalName: prepared.Journal}
	}

	var signatures []byte
	for _, source := range prepared.Sources {
		for _, hash := range source.Hashes {
			signatures = append(append(signatures, hash[:]...), ed25519.Sign(u.Key, hash[:])...)
		}
	}

	answer, err = u.postSigned("/console/import/run", fields, keys, signatures)
	if err != nil {
		return Result{}, err
	}
	return u.follow(answer)
}

// follow reads the lines that answer a run, and signs and stores the steps among them.
func (u Upload) follow(answer []byte) (result Result, _ error) {
	lines := json.NewDecoder(bytes.NewReader(answer))
	for lines.More() {
		line := struct {
			Steps   []assertion.ImportStep `json:"steps"`
			Hashes  []assertion.Hash       `json:"hashes"`
			AsAdmin bool                   `json:"as_admin"`
			Summary *importer.Summary      `json:"summary"`
			Remark  string                 `json:"remark"`
			Error   string                 `json:"error"`
		}{Summary: &result.Summary}
		if err := lines.Decode(&line); err != nil {
			return result, err
		}
		if line.Error != "" {
			return result, errors.New(line.Error)
		}
		if line.Remark != "" {
			result.Remarks = append(result.Remarks, line.Remark)
		}
		if len(line.Steps) == 0 {
			continue
		}

		for i := range line.Steps {
			line.Steps[i].Signature = assertion.SignatureBytes(ed25519.Sign(u.Key, line.Hashes[i][:]))
		}
		body, err := json.Marshal(map[string]any{"steps": line.Steps, "as_admin": line.AsAdmin})
		if err != nil {
			return result, err
		}
		if _, err := u.post("/v1/imports", "application/json", bytes.NewReader(body)); err != nil {
			return result, err
		}
	}
	return result, nil
}

// postSigned sends the form with what the script adds to it.
func (u Upload) postSigned(path string, fields map[string]string, keys map[string]any, signatures []byte) ([]byte, error) {
	held, err := json.Marshal(keys)
	if err != nil {
		return nil, err
	}

	fields["keys"] = string(held)
	return u.postForm(path, fields, map[string]string{"file": u.File, "signatures": string(signatures)})
}

func (u Upload) postForm(path string, fields, files map[string]string) ([]byte, error) {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	for name, value := range fields {
		if err := form.WriteField(name, value); err != nil {
			return nil, err
		}
	}

	for name, content := range files {
		part, err := form.CreateFormFile(name, name+".csv")
		if err != nil {
			return nil, err
		}
		if _, err := io.WriteString(part, content); err != nil {
			return nil, err
		}
	}

	if err := form.Close(); err != nil {
		return nil, err
	}
	return u.post(path, form.FormDataContentType(), &body)
}

func (u Upload) post(path, mediaType string, body io.Reader) ([]byte, error) {
	response, err := http.Post(u.URL+path, mediaType, body)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()

	text, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode >= http.StatusBadRequest {
		return nil, fmt.Errorf("%s: %s %s", path, response.Status, text)
	}
	return text, err
}
