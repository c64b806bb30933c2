package exporter_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query/exporter"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

func TestAnExportHasEveryKindThatIsNotTheClustersOwn(t *testing.T) {
	story := indextest.NewStory(t, kindtest.Examples()...)
	story.Tell(&assertion.Alias{Name: "Gand", Canonical: "Ghent"}) // those of the examples are removed again
	var file bytes.Buffer
	if _, err := exporter.Write(story.Present(), &file, exporter.Request{Since: 1}); err != nil {
		t.Fatal(err)
	}
	read := map[assertion.Kind]bool{}
	report, err := export.Read(&file, export.Options{Each: func(records []export.Record, _ int) error {
		for _, r := range records {
			read[r.Kind] = true
		}
		return nil
	}})
	if err == nil {
		err = report.Err()
	}
	if err != nil {
		t.Fatal(err)
	}
	own := strings.Fields("node_key trust truth clock api_key sign_out act horizon")
	for _, k := range assertion.RecordKinds() {
		if want := !slices.Contains(own, k.String()); read[k] != want {
			t.Errorf("whether the export has a %s is %t", k, read[k])
		}
	}
}
