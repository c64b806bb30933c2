package exporter_test

import (
	"io"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query/exporter"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

func TestOnlyACompleteExportHasBlocks(t *testing.T) {
	story := indextest.NewStory(t)
	story.Tell(&assertion.Erasure{ID: "e", Reason: "asked", Names: []assertion.NameHash{assertion.HashName("Jane Doe")}})
	view := story.Present()
	for i, request := range []exporter.Request{{}, {Since: view.Applied().Index}, {Filter: assertion.Filter{Subject: "a/", SubjectPrefix: true}}} {
		if trailer, err := exporter.Write(view, io.Discard, request); err != nil || (trailer.Records["erasure"] == 1) != (i == 0) {
			t.Errorf("%+v: %+v, %v", request, trailer, err)
		}
	}
}
