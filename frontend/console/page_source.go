package console

import (
	"cmp"
	"slices"
	"strconv"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/claims/bookkeeping"
)

const (
	// impactQuestions is how many of the answers that depend on a source one page lists.
	impactQuestions = 100
	// textPerPage is how much of a source's text one page shows, in characters.
	textPerPage = 8000
)

type sourceView struct {
	Impact           *v1.ImpactResponse
	Title, URI, Link string
	// Summary is nil if the report has no such source. Editions is nil if the visitor may not list them.
	Summary  *v1.SourceSummary
	Behind   *behind
	Editions *editionsView
	NextFile *nextFile
	Disputes string
	Changes  []impactRow
	// MoreChanges is the address of the next page of the Changes.
	MoreChanges  string
	Claims       []claimRow
	Next         string
	Text, ReadOn string
}

type impactRow struct {
	Question question
	v1.QuestionImpact
}

func sourcePage(v *visit) (*page, error) {
	hash, err := v.hash(v1.HashOfSource)
	if err != nil {
		return nil, err
	}
	impact, err := v.api.Impact(v.ctx, hash, client.Query{Limit: impactQuestions, Cursor: v.Param("impact"), Consistency: v.consistency()})
	if err != nil {
		return nil, err
	}
	if bookkeeping.IsSource(impact.Source.Title) {
		return nil, internalRefusal()
	}
	query := withWithdrawn(v.list(hitsPerPage))
	query.Source, query.SourceName = &hash, cmp.Or(impact.Source.Title, impact.Source.URI)
	claims, err := v.api.Query(v.ctx, query)
	if err != nil {
		return nil, err
	}
	view := &sourceView{
		Impact: impact, Title: impact.Source.Title, URI: impact.Source.URI,
		Claims: v.claimRows(claims.Assertions), Next: v.next(claims.NextCursor),
	}
	showUnderRows(v, view.Claims, questionOfClaim)
	if len(view.Claims) > 0 {
		view.Title = cmp.Or(view.Title, view.Claims[0].Source)
		view.URI = cmp.Or(view.URI, webLink(cited(view.Claims[0].Assertion, "url", "uri", "source")))
	}
	view.Title, view.Link = cmp.Or(view.Title, view.URI, "Source "+hash.Short()), webLink(view.URI)
	for _, q := range impact.Questions {
		if q.Changes {
			view.Changes = append(view.Changes, impactRow{question{q.Subject, q.Predicate}, q})
		}
	}
	if listed, err := strconv.Atoi(impact.NextCursor); err == nil && listed < impact.Changed {
		view.MoreChanges = v.With("impact", impact.NextCursor) + "#impact"
	}
	showUnderRows(v, view.Changes, func(row *impactRow) *question { return &row.Question })
	if err := view.addRecord(v, hash); err != nil {
		return nil, err
	}
	if impact.Source.ContentBytes > 0 {
		view.Text, view.ReadOn, err = v.sourceText(hash)
	}
	return &page{Template: "source", Title: view.Title, Poll: view.Behind.poll(0), Data: view}, err
}

// addRecord reads how the source has done, and its editions.
func (view *sourceView) addRecord(v *visit, hash assertion.Hash) error {
	report, err := v.api.SourceReportWithin(v.ctx, client.Query{Source: &hash, Consistency: v.consistency()}, countWait)
	if err != nil {
		return err
	}
	view.Behind = v.behind("Its figures", report.Freshness)
	if len(report.Sources) > 0 {
		view.Summary = &report.Sources[0]
	}
	if v.Leaderless {
		return nil
	}
	view.Disputes = address("/console/work", "source", hash.String())
	if view.Editions, err = v.editions(hash); err != nil {
		return err
	}
	view.NextFile, err = v.nextFile(hash, view.Editions, view.Title, view.URI)
	return err
}

// sourceText returns one page of a source's text, and the address of the next.
func (v *visit) sourceText(hash assertion.Hash) (text, readOn string, err error) {
	source, err := v.api.Source(v.ctx, hash, client.Query{Consistency: v.consistency()})
	if err != nil || source.Content == "" {
		return "", "", err
	}
	pages := slices.Collect(slices.Chunk([]rune(source.Content), textPerPage))
	current := v.pageNumber(len(pages))
	if current < len(pages) {
		readOn = v.With("page", strconv.Itoa(current+1))
	}
	return string(pages[current-1]), readOn, nil
}
