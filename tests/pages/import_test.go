package pages

import (
	"compress/gzip"
	"crypto/ed25519"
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
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// upload posts a file with the given names and values.
func (b *browser) upload(path, content string, fields ...string) *page {
	var body strings.Builder
	form := multipart.NewWriter(&body)
	file, _ := form.CreateFormFile("file", "table")
	io.WriteString(file, content)
	for pair := range slices.Chunk(fields, 2) {
		if pair[0] == "signatures" {
			part, _ := form.CreateFormFile(pair[0], "blob")
			io.WriteString(part, pair[1])
		} else {
			form.WriteField(pair[0], pair[1])
		}
	}
	form.Close()
	return b.send(http.MethodPost, path, body.String(), "Content-Type", form.FormDataContentType())
}

func preparedClaims(s *site, answer *page) (toSign importer.ToSign) {
	s.t.Helper()
	s.must(nil, json.Unmarshal([]byte(answer.status(http.StatusOK).raw), &toSign))
	return toSign
}

// importAs signs a table's claims as the script does, with the key "own" and one named like each source.
// It returns the node's answer, whose steps it does not store.
func importAs(s *site, b *browser, table string, fields ...string) string {
	agents := map[string]assertion.AgentID{}
	withKeys := func() []string {
		keys, _ := json.Marshal(map[string]any{"own": claimtest.Agent("own"), "agents": agents})
		return append(slices.Clone(fields), "keys", string(keys))
	}
	toSign := preparedClaims(s, b.upload("/console/import/prepare", table, withKeys()...))
	var signatures []byte
	for _, source := range toSign.Sources {
		key := claimtest.Key("own")
		if source.Agent == nil {
			key, agents[source.Name] = claimtest.Key(source.Name), claimtest.Agent(source.Name)
		}
		for _, hash := range source.Hashes {
			signatures = append(append(signatures, hash[:]...), ed25519.Sign(key, hash[:])...)
		}
	}
	return b.upload("/console/import/run", table, append(withKeys(), "signatures", string(signatures))...).raw
}

func TestWhichKeysSignAnImport(t *testing.T) {
	s := start(t, 1)
	signers := func(b *browser, subject string, sources ...string) (names []string) {
		table := "well,source,depth\n"
		for _, source := range sources {
			table += subject + "," + source + ",12\n"
		}
		if outcome := importAs(s, b, table, "modified", "1700000000"); !strings.Contains(outcome, fmt.Sprintf(`"created":%d,`, len(sources))) {
			t.Fatalf("%s: %s", subject, outcome)
		}
		for _, name := range append([]string{"own"}, sources...) {
			found, err := s.api.Query(t.Context(), client.Query{Subject: subject, Agent: new(claimtest.Agent(name))})
			s.must(nil, err)
			if len(found.Assertions) > 0 {
				names = append(names, name)
			}
		}
		return names
	}
	bound := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleWrite, AgentID: new(claimtest.Agent("own"))}).Secret)
	if got := signers(bound, "North", "survey", "log"); !slices.Equal(got, []string{"own"}) {
		t.Errorf("with a bound API key: %v", got)
	}
	if got := signers(s.signIn(rootKey), "South", "survey", "map"); !slices.Equal(got, []string{"own", "map"}) {
		t.Errorf("after the visitor's own claims on a source: %v", got)
	}
	scoped := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleWrite, SubjectPrefix: "east/"}).Secret)
	scoped.upload("/console/import", "well,source,depth\neast/1,atlas,12\n").shows("No question would get a second source")
	if got := signers(scoped, "east/1", "atlas", "chart"); !slices.Equal(got, []string{"atlas", "chart"}) {
		t.Errorf("with a restricted API key: %v", got)
	}
}

func TestImportingATable(t *testing.T) {
	s := start(t, 1)
	b := s.signIn(rootKey)
	const preview, wells = "/console/import", "Wells;\n;\nwell;depth;pump\nS\xfcd;12,5;<i>old</i>\nNord;deep;new\n"

	b.upload(preview, wells).shows("line 4 has bytes that are not UTF-8", "windows-1252").lacks("Sign and import")
	fields := []string{"encoding", "windows-1252", "modified", "1700000000"}
	b.upload(preview, wells, fields...).shows("header in line 3", "depth: 1 number, 1 text", "<i>old</i>", "name the source")
	b.upload(preview+"/prepare", wells, fields...).status(http.StatusBadRequest)

	fields = append(fields, "source", "survey", "type:depth", "number", "type:pump", "skip")
	b.upload(preview, wells, fields...).shows("Sign and import 1 claim", "line 5: column depth")
	if refused := b.upload(preview+"/refused", wells, fields...).raw; !strings.HasSuffix(refused, ";Nord;deep;new\n") {
		t.Errorf("refused rows: %s", refused)
	}
	if outcome := importAs(s, b, wells, fields...); !strings.Contains(outcome, `"created":1,`) || !strings.Contains(outcome, `"refused":1`) {
		t.Fatal(outcome)
	}
	stored, err := s.api.Query(t.Context(), client.Query{Subject: "Süd"})
	s.must(nil, err)
	if c := stored.Assertions[0]; c.Object != assertion.Number(12.5) || c.Timestamp != 1700000000 || c.SourceHash != client.SourceHash("survey") {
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

func TestAnEditionIsReadByItsDescriptions(t *testing.T) {
	s := start(t, 1)
	s.must(s.api.DescribePredicate(t.Context(), &assertion.Schema{Name: "depth", Values: assertion.ValuesOne, Type: assertion.TypeNumber}))
	s.signIn(rootKey).upload("/console/import", "well,depth\nSouth,12\nNorth,deep\n", "source", "survey", "edition", "on").
		shows("described as number", "line 3: column depth")
}

func TestTheImportPageMindsRolesAndQuotas(t *testing.T) {
	s := start(t, 1)
	admin, writer := s.signIn(rootKey), s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleWrite}).Secret)
	admin.open("/console/import").shows("Vouch for the file")
	writer.open("/console/import").lacks("Vouch for the file")
	s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleWriteAndReviewer}).Secret).open("/console/import").shows("Vouch for the file")

	var wells strings.Builder
	wells.WriteString("well,depth\n")
	for i := range 1000 {
		fmt.Fprintf(&wells, "W-%d,12\n", i)
	}
	fields := []string{"source", "survey", "modified", "1700000000"}
	writer.upload("/console/import/prepare", wells.String(), fields...).status(http.StatusTooManyRequests).shows("stemectl keys update")
	admin.upload("/console/import/prepare", wells.String(), fields...).status(http.StatusOK)
}
