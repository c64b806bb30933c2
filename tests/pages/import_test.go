package pages

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// upload posts a file with the given names and values.
func (b *browser) upload(path, content string, fields ...string) *page {
	var body strings.Builder
	form := multipart.NewWriter(&body)
	file, _ := form.CreateFormFile("file", "table")
	io.WriteString(file, content)
	for pair := range slices.Chunk(fields, 2) {
		form.WriteField(pair[0], pair[1])
	}
	form.Close()
	return b.send(http.MethodPost, path, body.String(), "Content-Type", form.FormDataContentType())
}

func TestImportingATable(t *testing.T) {
	s := start(t, 1)
	b := s.signIn(rootKey)
	const preview, wells = "/console/import", "Wells;\n;\nwell;depth;pump\nS\xfcd;12,5;<i>old</i>\nNord;deep;new\n"

	b.upload(preview, wells).shows("not UTF-8", "windows-1252", "Süd").lacks("Sign and import")
	fields := []string{"encoding", "windows-1252", "modified", "1700000000"}
	b.upload(preview, wells, fields...).shows("header in line 3", "depth: 2 texts", "<i>old</i>", "name the source")
	b.upload(preview+"/claims", wells, fields...).status(http.StatusBadRequest)

	fields = append(fields, "source", "survey", "type:depth", "number", "type:pump", "skip")
	b.upload(preview, wells, fields...).shows("Sign and import 1 claim", "line 5: column depth")
	if refused := b.upload(preview+"/refused", wells, fields...).raw; !strings.HasSuffix(refused, ";Nord;deep;new\n") {
		t.Errorf("refused rows: %s", refused)
	}
	var answer struct {
		Refused int
		Claims  []struct{ Claim assertion.Assertion }
	}
	s.must(nil, json.Unmarshal([]byte(b.upload(preview+"/claims", wells, fields...).raw), &answer))
	if len(answer.Claims) != 1 || answer.Refused != 1 {
		t.Fatalf("%+v", answer)
	}
	if c := answer.Claims[0].Claim; c.Subject != "Süd" || c.Object != assertion.Number(12.5) ||
		c.Timestamp != 1700000000 || c.SourceHash != client.SourceHash("survey") {
		t.Errorf("%+v", c)
	}

	b.upload(preview, "id,subject,predicate,value,source\n1,a,size,2,me\n").shows("size: 1 number", "not used: id")

	var long strings.Builder
	packer := gzip.NewWriter(&long)
	io.WriteString(packer, "a,b\n"+strings.Repeat("1,2\n", 100_001))
	packer.Close()
	b.upload(preview, long.String()).shows("more than 100000 rows")
	b.upload(preview, strings.Repeat("x", 17<<20)).status(http.StatusRequestEntityTooLarge)

	reader := s.key(v1.KeyRequest{Role: assertion.RoleReadOnly})
	s.signIn(reader.Secret).upload(preview, wells).status(http.StatusForbidden)
}

func TestTheImportPageMindsRolesAndQuotas(t *testing.T) {
	s := start(t, 1)
	admin, writer := s.signIn(rootKey), s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleWrite}).Secret)
	admin.open("/console/import").shows("Vouch for the file")
	writer.open("/console/import").lacks("Vouch for the file")

	var wells strings.Builder
	wells.WriteString("well,depth\n")
	for i := range 1000 {
		fmt.Fprintf(&wells, "W-%d,12\n", i)
	}
	fields := []string{"source", "survey", "modified", "1700000000", "signer", claimtest.Agent("surveyor").String()}
	writer.upload("/console/import/claims", wells.String(), fields...).status(http.StatusTooManyRequests).shows("stemectl keys update")
	admin.upload("/console/import/claims", wells.String(), fields...).status(http.StatusOK)
}
