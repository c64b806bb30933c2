package importer

import (
	"context"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// adopt gives the claims of a batch the names that are in use. Unless the mapping chooses a confidence,
// they also get the one that their source was imported with, so that an unchanged file adds nothing.
func (r *run) adopt(ctx context.Context, plan *Plan, b *batch) error {
	m := &plan.mapper.mapping
	if err := r.adoptSpellings(ctx, b); err != nil || !m.DefaultConfidence || m.ConfidenceColumn != "" || r.options.Node == nil {
		return err
	}
	if r.confidences == nil {
		r.confidences = map[string]float64{}
	}
	for _, row := range b.rows {
		for _, u := range row.Claims {
			confidence, known := r.confidences[u.Source]
			if !known {
				var err error
				if confidence, err = r.earlierConfidence(ctx, m, u.Source); err != nil {
					return fmt.Errorf("look for an earlier import of the source %s: %w", table.Quote(u.Source), err)
				}
				if r.confidences[u.Source] = confidence; confidence != m.Confidence && !r.keptConfidence {
					r.keptConfidence = true
					r.warn(fmt.Sprintf("a source that was imported before keeps its confidence, which is %v for %s; give a confidence to change that",
						confidence, table.Quote(u.Source)))
				}
			}
			u.Claim.Confidence = confidence
		}
	}
	return nil
}

// earlierConfidence is that of the newest claims which an import made on a source. It is the mapping's
// if there are none, or if they differ. A file of many sources only asks about those in the keyring.
func (r *run) earlierConfidence(ctx context.Context, m *Mapping, source string) (float64, error) {
	const sample = 20
	q := client.Query{Subject: r.options.Scope, Source: new(client.SourceHash(source)), IncludeRetracted: true, Limit: sample}
	var err error
	if q.Agent, err = r.keys.agentFor(source); err == nil && r.record != nil && m.SourceColumn == "" {
		err = eachImport(ctx, r.options.Node, q.Source, func(made *v1.Import) bool {
			if made.State != v1.ImportUndone {
				q.Agent = &made.Sources[0].AgentID
			}
			return made.State == v1.ImportUndone
		})
	}
	if q.Agent == nil || err != nil {
		return m.Confidence, err
	}
	page, err := r.options.Node.Query(ctx, q)
	if err != nil || len(page.Assertions) == 0 {
		return m.Confidence, err
	}
	newest := &page.Assertions[0]
	for _, a := range page.Assertions {
		if a.LogIndex == newest.LogIndex && a.Confidence != newest.Confidence {
			return m.Confidence, nil
		}
	}
	return newest.Confidence, nil
}
