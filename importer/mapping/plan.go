package mapping

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/importer/spill"
	"github.com/stemedb/stemedb/importer/table"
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
	// Warnings are those of the lines of Understood which say that something in the file is lost or has no effect.
	// Guesses say where a column may have been read in another way than it is meant. An unread plan has neither.
	Warnings []string `json:"-"`
	Guesses  []string `json:"-"`
	// MarkWarnings are those of the Warnings that doubt a decimal mark. They hold as long as the file is unchanged.
	MarkWarnings []string `json:"-"`
	// Bytes is about the size of all claims.
	Bytes int `json:"-"`
	// Amend, if set, may add to each claim before Each hands it on. It must not change the subject, the predicate or the period.
	Amend func(*assertion.Assertion) `json:"-"`

	// Path is that of the input, and Content its digest. NewPlan leaves both empty.
	Path    string `json:"-"`
	Content string `json:"-"`
	// ClaimsDigest is a digest of all claims, before Amend.
	ClaimsDigest []byte `json:"-"`
	// FileTime is the time that Input.Plan chose for the claims. It is zero if the mapping gives one.
	FileTime FileTime `json:"-"`
	// Basis is nil unless the file is read as an edition.
	Basis *basis.ClusterLookup `json:"-"`

	mapper *Mapper
	file   *table.File
	table  *table.Table
	fields *fieldTable

	subject, predicate, source, class, confidence, timestamp, validFrom, validUntil field

	objects    []field
	columns    *valueColumns
	dateFormat table.DateFormat
	// lookup is the Basis, or else that of the Input. It may be nil.
	lookup Lookup
	// dateOrders are by source. dateSurveys counts towards maxDateSurveys.
	dateOrders  map[string]DateOrders
	dateSurveys int
	// lastDays says that the periods include the days in the column of their ends.
	lastDays bool
	// predicates are those of the claims. It stops growing beyond maxValueColumns.
	predicates       map[string]bool
	earliest, latest uint64
	shared           *sharedKeys
	emptyLists       emptyLists
	// reported counts the lines of Understood that countClaims writes.
	reported int
	// unread is true until the rows have been read.
	unread bool
	// secret follows from the content, but not from its digest.
	secret [32]byte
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
		err = p.Read(ctx)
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
		if m.OptionsFor(name).Split != "" {
			p.table.Lists = append(p.table.Lists, t.fileColumns(locate(name).index)...)
		}
	}
	return p, nil
}

// Earliest returns the oldest timestamp among the claims.
func (p *Plan) Earliest() uint64 { return p.earliest }

// Unread reports whether the rows have yet to be read. Until then the plan has no FirstClaims, and
// only the counts that Assume has given it.
func (p *Plan) Unread() bool { return p.unread }

// Read goes through the whole file, unless that has been done. It fails if the file does not fit the
// mapping, or can be read in more than one way.
func (p *Plan) Read(ctx context.Context) error {
	if !p.unread {
		return nil
	}
	var basisErr error
	if p.Basis != nil {
		if err := p.readDescriptions(ctx); err != nil {
			return err
		}
		p.columns.complete = func(c *valueColumn) {
			c.Repeats = p.FileTime.Remembered
			if basisErr == nil {
				basisErr = p.applyBasis(ctx, c)
			}
		}
	}
	if err := p.infer(ctx); err != nil || basisErr != nil {
		return cmp.Or(basisErr, err)
	}
	if err := p.findLastDays(ctx); err != nil {
		return err
	}
	p.columns.complete = nil // a column that turns up only now is in a row that gives no claims
	if err := p.countClaims(ctx); err != nil {
		return err
	}
	if p.Basis != nil { // the Reading may be remembered under the digest of the content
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
	var times table.OrderSurvey
	var lookupErr error
	detectDates := p.timestamp.name != "" && p.dateFormat == ""
	err := p.table.InferColumns(ctx, func(row table.Row, to func(*table.Column, table.Cell)) {
		if row.Problem != "" || p.subject.name != "" && row.Cell(p.subject.index).Trimmed() == "" {
			return // a row of units or a footnote says nothing about the columns
		}
		if detectDates {
			dates.Add(row.Line, row.Cell(p.timestamp.index).Trimmed())
		}
		p.surveyBounds(row, &bounds)
		for _, f := range []field{p.timestamp, p.validFrom, p.validUntil} {
			if f.name != "" && p.lookup != nil {
				times.Add(row.Line, row.Cell(f.index).Trimmed())
			}
		}
		for _, object := range p.objects {
			column, cells := p.objectCells(&row, object)
			for _, cell := range cells {
				if lookupErr == nil {
					lookupErr = p.describe(ctx, column)
				}
				p.surveyDate(column, row, cell)
				column.percentages.observe(cell)
				to(&column.Column, column.observeAmount(row, column.percentages.read(cell)))
			}
		}
	})
	err = cmp.Or(lookupErr, err)
	if mark := p.table.OutdatedMark(); mark != "" { // so that the source's next file is read like this one
		p.mapper.mapping.replaceMark(mark)
	}
	if err == nil {
		err = p.chooseDateOrders(ctx, &times)
	}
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

// countClaims makes all claims once, to count them and to find those that occur twice.
// Only the last occurrence is sent: of the values A, B, A the cluster would ignore
// the second A as known, and B would count.
func (p *Plan) countClaims(ctx context.Context) error {
	p.Rows, p.Claims, p.Nulls, p.Refused, p.Bytes, p.FirstClaims, p.FirstRefusals = 0, 0, 0, 0, 0, []Unsigned{}, []Refusal{}
	for _, c := range p.columns.inOrder {
		c.counts, c.samples = map[table.Type]int{}, nil
	}
	p.predicates, p.emptyLists = map[string]bool{}, emptyLists{}
	keys := &keyLog{Log: spill.New(p.file.TempDir), all: blake3.New()}
	defer keys.Close()
	var in claimBuffer
	var doubt error // the first about a cell
	strays := newStrayRows(p)
	err := p.table.Each(ctx, func(read table.Row) error {
		row := p.mapRow(read, &in)
		p.Rows++
		if len(p.FirstClaims) < previewClaims {
			in = claimBuffer{}
		}
		p.Nulls += row.Nulls
		p.emptyLists.add(&row)
		p.Refused += len(row.Refusals)
		p.FirstRefusals = appendUpTo(previewRefusals, p.FirstRefusals, row.Refusals)
		p.FirstClaims = appendUpTo(previewClaims, p.FirstClaims, row.Claims)
		strays.add(&row)
		if doubt == nil {
			doubt = cmp.Or(p.checkLists(ctx, &row), p.checkYears(&row), p.checkVersions(ctx, &row))
		}
		for i := range row.Claims {
			u := &row.Claims[i]
			p.latest = max(p.latest, u.Claim.Timestamp)
			if p.Claims == 0 || u.Claim.Timestamp < p.earliest {
				p.earliest = u.Claim.Timestamp
			}
			if err := keys.add(p.Claims, rowPosition{p.Rows, row.Line, row.File}, u.Claim); err != nil {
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
	if p.shared, err = p.findSharedKeys(ctx, keys.Log); err != nil {
		return err
	}
	if m := p.Mapping(); !m.RowsAsList && !m.KeepLast && m.SubjectColumn != "" { // records without ids share a name only to be left out
		doubt = cmp.Or(doubt, p.shared.doubt())
	}
	if !p.Mapping().AllRows {
		if err := cmp.Or(strays.doubt(ctx), doubt); err != nil {
			return err
		}
	}

	mark := p.shared.marker()
	for _, u := range p.FirstClaims {
		if err := mark(u.Claim); err != nil {
			return err
		}
	}
	p.MarkWarnings = p.reportMarks()
	lines := p.report()
	p.Warnings, p.Guesses = p.warnings(), p.guesses()
	p.Understood, p.reported = append(lines, p.Understood[p.reported:]...), len(lines)
	p.ClaimsDigest = keys.all.Sum(nil)
	return nil
}

func appendUpTo[T any](limit int, list, more []T) []T {
	return append(list, more[:min(len(more), limit-len(list))]...)
}

var errChanged = errors.New("the file changed while it was being imported: import it again")

// checkContent fails if the file no longer has the digest that records and memos will give for it.
func (p *Plan) checkContent() error {
	if p.Content == "" {
		return nil
	}
	if content, err := p.file.Digest(); err != nil || content != p.Content {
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
	if err := p.Read(ctx); err != nil {
		return err
	}
	n, rows, mark := 0, 0, p.shared.marker()
	err := p.table.Each(ctx, func(read table.Row) error {
		row := p.mapRow(read, new(claimBuffer))
		rows++
		if n+len(row.Claims) > p.Claims {
			return errChanged
		}
		p.emptyLists.filter(&row)
		all := row.Claims
		row.Claims = all[:0]
		for _, u := range all {
			if err := mark(u.Claim); err != nil {
				return err
			}
			if p.Amend != nil {
				p.Amend(u.Claim)
			}
			u.Number, u.Row = n, rows
			u.WholeList = u.WholeList && !p.shared.continued.Has(n)
			switch {
			case p.shared.repeated.Has(n):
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

// Mapping returns the mapping, with the time that Input.Plan has chosen. The caller must not change it.
func (p *Plan) Mapping() *Mapping { return &p.mapper.mapping }

// Table returns the table that the rows come from.
func (p *Plan) Table() *table.Table { return p.table }

// TempDir is the folder for temporary files.
func (p *Plan) TempDir() string { return p.file.TempDir }

// Dated reports whether each row has a time of its own.
func (p *Plan) Dated() bool { return p.timestamp.name != "" }

// Timestamp is the time of all claims, unless the plan is Dated.
func (p *Plan) Timestamp() uint64 { return p.mapper.timestamp }

// Class is the class of all claims, unless a column gives it.
func (p *Plan) Class() assertion.SourceClass { return p.mapper.class }

// Cells counts the different combinations of source, subject, predicate and time among the claims.
func (p *Plan) Cells() int { return p.shared.keys }

// Predicates returns the predicates of the claims in order. complete is false if there are too many to list.
func (p *Plan) Predicates() (names []string, complete bool) {
	return slices.Sorted(maps.Keys(p.predicates)), len(p.predicates) <= maxValueColumns
}
