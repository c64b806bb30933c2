package archive

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/read"
	"github.com/stemedb/stemedb/internal/text/sheet"
)

var claimColumns = []string{"subject", "predicate", "value", "type", "source", "source_class", "confidence", "timestamp", "agents", "metadata", "source_hash", "hash"}

// rememberedSources bounds the names of sources that an export holds in memory.
const rememberedSources = 50_000

// tableExport writes the claims that queries show, or their answers, as rows.
type tableExport struct {
	client    *client.Client
	query     client.Query
	ofAnswers bool
	log       io.Writer
	out       *read.RowOutput
	sources   map[assertion.Hash]string
}

func (t *tableExport) run(cmd *cobra.Command, to read.Output) error {
	columns, fill := claimColumns, t.claims
	if t.ofAnswers {
		columns, fill = answerColumns, t.answers
	}
	return to.Write(cmd, sheet.Texts(columns...), func(out *read.RowOutput) error {
		t.log, t.out = cmd.ErrOrStderr(), out
		return fill(cmd.Context())
	})
}

func (t *tableExport) claims(ctx context.Context) error {
	for q := t.query; ; {
		page, err := t.client.Query(ctx, q)
		if err != nil {
			return err
		}

		if err := t.out.From(page); err != nil {
			return err
		}

		for i := range page.Assertions {
			if err := t.claim(ctx, &page.Assertions[i]); err != nil {
				return err
			}
		}
		if page.NextCursor == "" {
			return nil
		}
		q.Cursor = page.NextCursor
	}
}

func (t *tableExport) claim(ctx context.Context, claim *v1.Assertion) error {
	source, err := t.sourceOf(ctx, claim)
	if err != nil {
		return err
	}

	agents := make([]string, len(claim.Signatures))
	for i, s := range claim.Signatures {
		agents[i] = s.AgentID.String()
	}
	value, kind := cellOf(claim.Object)
	return t.out.Row(claim.Subject, claim.Predicate, value, kind, source, claim.SourceClass.String(), claim.Confidence,
		time.Unix(int64(claim.Timestamp), 0).UTC(), strings.Join(agents, " "), string(claim.SourceMetadata), claim.SourceHash.String(), claim.Hash.String())
}

// sourceOf names a claim's source for people: as its metadata does, as it is registered, or by hash.
func (t *tableExport) sourceOf(ctx context.Context, claim *v1.Assertion) (string, error) {
	var metadata struct {
		Source string `json:"source"`
	}
	if json.Unmarshal(claim.SourceMetadata, &metadata) == nil && metadata.Source != "" {
		return metadata.Source, nil
	}
	if name, known := t.sources[claim.SourceHash]; known {
		return name, nil
	}
	name := claim.SourceHash.String()
	source, err := t.client.Source(ctx, claim.SourceHash, client.Query{Consistency: t.query.Consistency})
	if err == nil {
		name = cmp.Or(source.URI, source.Title, name)
	} else if refusal, ok := errors.AsType[*client.Error](err); !ok || refusal.Code != v1.CodeNotFound && refusal.Code != v1.CodeOutOfScope {
		return "", err
	}
	if t.sources == nil || len(t.sources) == rememberedSources {
		t.sources = map[assertion.Hash]string{}
	}
	t.sources[claim.SourceHash] = name
	return name, nil
}

// cellOf is a value as a cell, and the name of its type.
func cellOf(v assertion.ObjectValue) (cell any, kind string) {
	if number, ok := v.Number(); ok {
		return number, "number"
	}
	if boolean, ok := v.Boolean(); ok {
		return boolean, "boolean"
	}
	if name, ok := v.Reference(); ok {
		return name, "reference"
	}
	text, _ := v.Text()
	return text, "text"
}
