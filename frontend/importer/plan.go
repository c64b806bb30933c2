package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/importer/basis"
	"github.com/stemedb/stemedb/frontend/importer/delivery"
	"github.com/stemedb/stemedb/frontend/importer/sealed"
	"github.com/stemedb/stemedb/frontend/importer/spill"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// A plan shows this much of its outcome.
const (
	previewClaims   = 10
	previewRefusals = 20
)

// Plan is a table that has been read in full and can be imported. It is not safe
// for concurrent use.
type Plan struct {
	// Understood says in a few lines how the table is read.
	Understood []string `json:"understood"`
	Rows       int      `json:"rows"`
	Claims     int      `json:"claims"`
	Nulls      int      `json:"nulls"`
	// Refused counts the rows and cells that cannot become claims.
	Refused       int        `json:"refused"`
	FirstClaims   []Unsigned `json:"first_claims"`
	FirstRefusals []Refusal  `json:"first_refusals"`
	// Bytes is about the size of all claims.
	Bytes int `json:"-"`
	// Amend, if set, may add to each claim before Each hands it on, but must leave its question and its period.
	Amend func(*assertion.Assertion) `json:"-"`

	mapper *Mapper
	file   *table.File
	table  *table.Table
	fields *fieldTable

	subject, predicate, source, class, confidence, timestamp, validFrom, validUntil field

	objects    []field
	columns    *valueColumns
	dateFormat table.DateFormat
	// predicates are those of the claims. It stops growing beyond maxValueColumns.
	predicates       map[string]bool
	earliest, latest uint64
	shared           *sharedKeys
	fileTime         FileTime
	// reported counts the lines of Understood that a rehearsal writes.
	reported int
	// name is the path of the input, and content its digest.
	name, content string
	// unread is true until the rows have been read. kept, if set, is where the outcome of that is remembered.
	unread bool
	kept   *sealed.File
	// basis is nil unless the file was read as an edition.
	basis        *basis.Basis
	claimsDigest []byte
	// These save work from one row or cell to the next.
	lastSource     string
	lastSourceHash assertion.Hash
	oneCell        [1]table.Cell
}

// field is a column that the mapping names. Without a name it is not in use.
type field struct {
	name  string
	index int
}

// NewPlan reads a whole file, which must stay open while the plan is used. It
// fails if the file does not fit the mapping, or can be read in more than one way.
func NewPlan(ctx context.Context, file *table.File, mapper *Mapper) (*Plan, error) {
	p, err := openPlan(ctx, file, mapper)
	if err == nil {
		err = p.read(ctx)
	}
	if err != nil {
		return nil, err
	}
	return p, nil
}

// openPlan finds the columns of the mapping, and reads no rows yet.
func openPlan(ctx context.Context, file *table.File, mapper *Mapper) (*Plan, error) {
	m := &mapper.mapping
	t, err := mapper.openTable(ctx, file)
	if err != nil {
		return nil, err
	}
	locate := func(name string) field {
		if name == "" {
			return field{index: -1}
		}
		index, _ := t.index(name, "") // Open has found it
		return field{table.CleanName(name), index}
	}
	p := &Plan{
		mapper: mapper, file: file, table: t.table, fields: t, columns: newValueColumns(m), dateFormat: m.DateFormat, unread: true,
		subject: locate(m.SubjectColumn), source: locate(m.SourceColumn), class: locate(m.SourceClassColumn),
		confidence: locate(m.ConfidenceColumn), timestamp: locate(m.TimestampColumn), predicate: locate(""),
		validFrom: locate(m.ValidFromColumn), validUntil: locate(m.ValidUntilColumn),
	}
	if m.ObjectColumn != "" {
		p.predicate = locate(m.PredicateColumn)
	}
	for _, name := range m.objectColumns() {
		p.objects = append(p.objects, locate(name))
	}
	return p, nil
}

// read goes through the whole file unless it has done so, and as an edition if the plan has a basis.
func (p *Plan) read(ctx context.Context) error {
	if !p.unread {
		return nil
	}
	var unheld error
	if p.basis != nil {
		p.columns.complete = func(c *valueColumn, objectType string) {
			c.Repeats = p.fileTime.Remembered
			if unheld == nil {
				unheld = p.holdAgainstBasis(ctx, c, objectType)
			}
		}
	}
	if err := p.infer(ctx); err != nil || unheld != nil {
		return cmp.Or(unheld, err)
	}
	p.columns.complete = nil // the other rows give no claims
	if err := p.rehearse(ctx); err != nil {
		return err
	}
	if p.kept != nil { // the reading must be that of the content that it is kept for
		if err := p.checkContent(); err != nil {
			return err
		}
	}
	p.unread = false
	return nil
}

// infer determines the types of the columns and the format of the dates.
func (p *Plan) infer(ctx context.Context) error {
	var dates, bounds table.DateSurvey
	detectDates := p.timestamp.name != "" && p.dateFormat == ""
	err := p.table.InferColumns(ctx, func(row table.Row, to func(*table.Column, table.Cell)) {
		if row.Problem != "" || p.subject.name != "" && row.Cell(p.subject.index).Trimmed() == "" {
			return // a row of units or a footnote says nothing about the columns
		}
		if detectDates {
			dates.Add(row.Line, row.Cell(p.timestamp.index).Trimmed())
		}
		p.surveyBounds(row, &bounds)
		for _, object := range p.objects {
			column, cells := p.objectCells(&row, object)
			for _, cell := range cells {
				to(&column.Column, cell)
			}
		}
	})
	if err == nil && detectDates {
		if p.dateFormat, err = dates.Format(); err != nil {
			err = fmt.Errorf("column %s: %w", table.Name(p.timestamp.name), err)
		}
	}
	if err == nil && p.mapper.mapping.DateFormat == "" {
		err = p.adoptBoundsFormat(&bounds)
	}
	return err
}

// rehearse makes all claims once, to count them and to find those that occur twice.
// Only the last occurrence is sent: of the values A, B, A the cluster would ignore
// the second A as known, and B would count.
func (p *Plan) rehearse(ctx context.Context) error {
	p.Rows, p.Claims, p.Nulls, p.Refused, p.Bytes, p.FirstClaims, p.FirstRefusals = 0, 0, 0, 0, 0, []Unsigned{}, []Refusal{}
	for _, c := range p.columns.inOrder {
		c.counts, c.samples, c.losses = map[table.Type]int{}, nil, setLosses{}
	}
	p.predicates = map[string]bool{}
	keys := &keyLog{Log: spill.New(p.file.TempDir), all: blake3.New()}
	defer keys.Close()
	var in room
	err := p.table.Each(ctx, func(read table.Row) error {
		row := p.mapRow(read, &in)
		p.Rows++
		if len(p.FirstClaims) < previewClaims {
			in = room{}
		}
		p.Nulls += row.Nulls
		p.Refused += len(row.Refusals)
		p.FirstRefusals = appendUpTo(previewRefusals, p.FirstRefusals, row.Refusals)
		p.FirstClaims = appendUpTo(previewClaims, p.FirstClaims, row.Claims)
		noteSets(row.Claims)
		for i := range row.Claims {
			u := &row.Claims[i]
			p.latest = max(p.latest, u.Claim.Timestamp)
			if p.Claims == 0 || u.Claim.Timestamp < p.earliest {
				p.earliest = u.Claim.Timestamp
			}
			if err := keys.add(p.Claims, place{p.Rows, row.Line, row.File}, u.Claim); err != nil {
				return err
			}
			if !p.predicates[u.Claim.Predicate] && len(p.predicates) <= maxValueColumns {
				p.predicates[strings.Clone(u.Claim.Predicate)] = true
			}
			p.Claims, p.Bytes = p.Claims+1, p.Bytes+delivery.WireSize(u.Claim)
			u.typedBy.count(u)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if p.shared, err = findSharedKeys(ctx, keys.Log, p.Claims, p.file, p.mapper.mapping.RowsAsList); err != nil {
		return err
	}
	mark := p.shared.marker()
	for _, u := range p.FirstClaims {
		if err := mark(u.Claim); err != nil {
			return err
		}
	}
	lines := p.report()
	p.Understood, p.reported = append(lines, p.Understood[p.reported:]...), len(lines)
	p.claimsDigest = keys.all.Sum(nil)
	return nil
}

func appendUpTo[T any](limit int, list, more []T) []T {
	return append(list, more[:min(len(more), limit-len(list))]...)
}

var errChanged = errors.New("the file changed while it was being imported: import it again")

// checkContent fails if the file no longer has the digest that records and memos will give for it.
func (p *Plan) checkContent() error {
	if p.content == "" {
		return nil
	}
	if content, err := p.file.Digest(); err != nil || content != p.content {
		return cmp.Or(err, errChanged)
	}
	return nil
}

// Each calls visit with what each row gives. Claims must be stored in this order.
func (p *Plan) Each(ctx context.Context, visit func(MappedRow) error) error {
	return p.EachFiltered(ctx, nil, visit)
}

// EachFiltered is like Each, but the rows have only the claims for which keep returns true, and count
// the others as Unchanged. keep may change the claim. If it is nil, all claims are kept.
func (p *Plan) EachFiltered(ctx context.Context, keep func(Unsigned) bool, visit func(MappedRow) error) error {
	if err := p.read(ctx); err != nil {
		return err
	}
	n, rows, mark := 0, 0, p.shared.marker()
	err := p.table.Each(ctx, func(read table.Row) error {
		row := p.mapRow(read, new(room))
		rows++
		if n+len(row.Claims) > p.Claims {
			return errChanged
		}
		all := row.Claims
		row.Claims = all[:0]
		for _, u := range all {
			if err := mark(u.Claim); err != nil {
				return err
			}
			if p.Amend != nil {
				p.Amend(u.Claim)
			}
			u.number, u.row = n, rows
			switch {
			case p.shared.repeated.has(n):
				row.Repeated++
			case keep != nil && !keep(u):
				row.Unchanged++
			default:
				row.Claims = append(row.Claims, u)
			}
			n++
		}
		return visit(row)
	})
	if err != nil || n != p.Claims {
		return cmp.Or(err, errChanged)
	}
	return p.checkContent()
}

// sharedFields are the columns that all claims of a row draw on.
func (p *Plan) sharedFields() []field {
	return []field{p.subject, p.predicate, p.source, p.class, p.confidence, p.timestamp, p.validFrom, p.validUntil}
}
