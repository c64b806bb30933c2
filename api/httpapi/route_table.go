package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/heavyread"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/table"
)

// tablePulse is how long a table is silent at most.
const tablePulse = time.Second

// sortByLabel stands in the parameter sort for whichever predicate labels each row.
const sortByLabel = "stemedb:label"

func tableRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/table", access: auth.Read, scope: optionalPrefix, endpoint: "table", handler: (*Server).table,
		weight: weightOfTable, subjects: namesRows,
		id: "table", tag: tagAnswers, summary: "All answers as a table, with a row for each entity",
		description: "Streams one state as NDJSON, a TableLine on each line: the header, a row for each entity under its main name, and the end with the total. " +
			"A response without the end is incomplete. The other formats have the end in the headers " + v1.HeaderTotal + ", " + v1.HeaderNextCursor + ", " + v1.HeaderNextAfter + " and " + v1.HeaderNote +
			". A file is sent once it is complete. CSV is streamed after 32 MiB or 30 s, and with `strict=false` after 64 KiB. Those headers are then trailers, and a failure cuts the connection.",
		params: slices.Concat([]paramDoc{
			subjectPrefixParam(),
			{in: inQuery, name: "exact", schema: `{"type":"boolean","default":false}`, example: "false", description: "Takes `subject` as one name instead of a prefix, unless it ends in `*`."},
			{in: inQuery, name: "entity", schema: termsSchema(0, v1.MaxTableEntities), repeated: true,
				description: "A name, or a prefix that ends in `*`, to have rows for. May be repeated, and takes the place of `subject`."},
			{in: inQuery, name: "contains", schema: nameSchema, example: "glutide",
				description: "Only rows that have a name, an alias or a label with every word of this text in it. Case and accents do not matter."},
			{in: inQuery, name: "imports", schema: fmt.Sprintf(`{"type":"array","items":%s,"maxItems":%d}`, hashSchema, v1.MaxTableImports), repeated: true,
				description: "The id of an import. Only rows on which one of its sources has a current claim; the cells still weigh all sources. May be repeated."},
			verdictParam("Only rows with a cell that has one of these verdicts, separated by commas. `open` stands for the cells that wait for a person."),
			{in: inQuery, name: "verdict_on", schema: nameSchema, description: "The predicate that `verdict` tests. Default: any column."},
			{in: inQuery, name: "show", schema: termsSchema(0, v1.MaxLimit), repeated: true,
				description: "A predicate to make a column of. May be repeated. Default: all that have an answer. Rows without an answer in these " +
					"columns stay if any parameter selects rows, even `subject=*`. Otherwise a note counts them."},
			{in: inQuery, name: "where", schema: termsSchema(0, v1.MaxFindConditions), repeated: true, example: "nausea_rate<30",
				description: "A condition, as for /v1/find. Repeat it for conditions that must all hold. " + hopsDoc},
			{in: inQuery, name: "sort", schema: nameSchema, example: "nausea_rate",
				description: "A predicate to sort by, descending with a leading `-`. Put `+` before a predicate that begins with `-`. `" + sortByLabel + "` sorts by the labels of the rows. Default: by subject."},
			{in: inQuery, name: "with", schema: `{"type":"string","enum":["sources","answers"]}`, example: "sources",
				description: "Adds to each cell the names of its sources, or its whole answer. In formats other than ndjson, both add columns of sources. " +
					"A table with whole answers has no types, unless it is strict."},
			{in: inQuery, name: "format", schema: `{"type":"string","enum":["ndjson","csv","parquet","xlsx"],"default":"ndjson"}`, example: "ndjson",
				description: "ndjson has marks for whatever is incomplete. The others are files, which `strict` guards."},
			{in: inQuery, name: "verdicts", schema: `{"type":"boolean","default":false}`, example: "false",
				description: "Adds a column of verdicts to each predicate. In ndjson, every cell has its verdict anyway."},
			{in: inQuery, name: "rivals", schema: `{"type":"boolean","default":false}`, example: "false",
				description: "Adds to each cell the values that are tied with it or stand against it, in a file as a column `PREDICATE.rivals`."},
			{in: inQuery, name: "ids", schema: `{"type":"boolean","default":false}`, example: "false",
				description: "Adds a column `SOURCE.id` for each source whose records a job has matched."},
			{in: inQuery, name: "strict", schema: `{"type":"boolean"}`, example: "false",
				description: "By default a file is refused if it would lose a value: an expired or truncated answer, or in Parquet a cell that does not fit " +
					"the described type of its column. False accepts the loss. True refuses such a cell, and a time of day among dates, in every format. " + lenientDoc},
			{in: inQuery, name: "exact_csv", schema: `{"type":"boolean","default":false}`, example: "false",
				description: "In CSV, leaves out the apostrophe before texts that a spreadsheet would run as formulas."},
			{in: inQuery, name: "limit", schema: fmt.Sprintf(`{"type":"integer","minimum":1,"maximum":%d}`, math.MaxInt32), example: "100",
				description: "The rows of a page. Default: all."},
			{in: inQuery, name: "total", schema: `{"type":"boolean","default":true}`, example: "true",
				description: "With false, an unsorted page in ndjson does not count the rows after it, and its end says `at_least`."},
			offsetCursorParam(), afterNameParam(), lensParamDoc(),
		}, heldSinceParam(), filterParams(), shortAskParams(), pastParams(), consistencyParams()),
		answers: []answerDoc{
			{http.StatusOK, "The table.", v1.MediaNDJSON, ""},
			{http.StatusOK, "", v1.MediaCSV, ""}, {http.StatusOK, "", v1.MediaParquet, ""}, {http.StatusOK, "", v1.MediaXLSX, ""},
		},
		codes: append(readCodes(), v1.CodeOverloaded, v1.CodeUnknownLens, v1.CodeBadCursor),
	}
}

// weightOfTable lets a table begin as a small read if it has only rows that the request names, of which there are at
// most v1.MaxTableEntities.
func weightOfTable(c *call) heavyread.Weight {
	if slices.ContainsFunc(rowsNamedIn(c.query.Values), func(name string) bool { return strings.HasSuffix(name, "*") }) {
		return heavyread.Unlimited
	}
	return heavyread.SmallUnlimited
}

// namesRows adds * to a list of entities from which an erasure may have removed some.
func namesRows(r recordedRead) []string {
	names := rowsNamedIn(r.params)
	if r.params.Has("entity") && r.params.Has(assertion.ErasedText) {
		return append(names, "*")
	}
	return names
}

// rowsNamedIn returns the names and prefixes to which its parameters limit a table. Without any, that is *.
func rowsNamedIn(params url.Values) (names []string) {
	for _, name := range params["entity"] {
		names = append(names, strings.TrimSpace(name))
	}
	if len(names) > 0 {
		return names
	}

	subject, q := params.Get("subject"), queryString{Values: params}
	if subject != "" && q.flag("exact", false) {
		return []string{subject}
	}
	return []string{asPrefix(subject)}
}

// offsetCursorParam is the cursor of a list that can be entered at any page.
func offsetCursorParam() paramDoc {
	p := cursorParam()
	p.description = "The `next_cursor` of the previous page, which is the number of entries to skip."
	return p
}

func parseTable(c *call) table.TableRequest {
	q := &c.query
	t := table.TableRequest{FindRequest: parseSelection(c, v1.MaxLimit)}
	if q.Has("subject") && q.Get("subject") == "" {
		q.refuse(fault.Invalid("subject", "empty", "name one, or leave the parameter out"))
	}
	if t.Sort == sortByLabel {
		t.ByLabel = true
		t.Sort = ""
	}
	t.Window = paging.Window{Offset: q.offset(), Limit: q.number("limit", 0, 1, math.MaxInt32)}
	t.KeepEmpty = q.Has("subject")
	t.Exact = q.flag("exact", false) && q.Get("subject") != "" && !strings.HasSuffix(q.Get("subject"), "*")
	t.Sources, t.Answers = q.Get("with") == v1.TableWithSources, q.Get("with") == v1.TableWithAnswers
	t.Rivals = q.flag("rivals", false)
	if q.Has("with") && !t.Sources && !t.Answers {
		q.refuse(fault.Invalid("with", "neither sources nor answers", "use sources or answers; every cell has its verdict"))
	}
	t.Verdicts, t.VerdictOn, t.NoTotal = q.verdicts(), unicode15.NFC(q.Get("verdict_on")), !q.flag("total", true)
	if q.Has("verdict_on") && t.VerdictOn == "" {
		q.refuse(fault.Invalid("verdict_on", "empty", "name a predicate, or leave it out to test every column"))
	}
	t.Contains = unicode15.NFC(q.Get("contains"))
	if q.Has("contains") && (t.Contains == "" || len(t.Contains) > assertion.MaxNameBytes) {
		q.refuse(fault.Invalid("contains", fmt.Sprintf("not 1 to %d bytes", assertion.MaxNameBytes), "give a part of a name, or leave it out"))
	}
	for _, text := range q.terms("imports", v1.MaxTableImports) {
		id, err := assertion.ParseHash(text)
		if err != nil {
			q.refuse(fault.Invalid("imports", err.Error(), "give an id that /v1/imports lists"))
		}
		t.Imports = append(t.Imports, id)
	}
	t.Entities = q.terms("entity", v1.MaxTableEntities)
	for _, name := range t.Entities {
		if err := c.checkInScope("entity", strings.TrimSuffix(name, "*")); err != nil {
			q.refuse(err)
		}
	}
	return t
}

// table is GET /v1/table.
func (s *Server) table(c *call) error {
	request := parseTable(c)
	request.Since = c.query.wantsSince()
	file := parseTableFile(&c.query, &request)
	request.Strict, request.IDs = c.query.flag("strict", false), c.query.flag("ids", false)
	request.Typed = request.Strict || !request.Answers
	return s.serveLongRead(c, func(r query.Reader, level cluster.Level) error {
		rows, err := s.tracker.Tables().Table(r, request)
		if err != nil {
			return err
		}
		if err := rows.AwaitNeeds(); err != nil {
			return err
		}

		setState(c, r.Index(), level)
		audit := tableAudit{record: func(claims []assertion.Hash) error { return s.auditRead(c, r.Index(), level, claims) }}
		if file != nil || !request.Answers { // it cites no claims
			if err := audit.finish(); err != nil {
				return err
			}
		}
		if file != nil {
			return s.sendTableFile(c, rows, file)
		}

		err = s.sendLines(c, func(ctx context.Context, send func(any) error) error {
			return rows.Write(ctx, func(line v1.TableLine) error {
				if err := audit.add(line.Row); err != nil {
					return err
				}
				return send(line)
			})
		})
		return cmp.Or(err, audit.finish())
	})
}

// serveLongRead answers a read that goes through many entities. Only waiting for the state is subject to the timeout
// of a request. respond has to record the read, as beginRead does.
func (s *Server) serveLongRead(c *call, respond func(query.Reader, cluster.Level) error) error {
	options := s.readOptions(c)
	if c.query.err != nil {
		return c.query.err
	}
	options.Consistency.After = c.after
	return s.engine.With(c.waitContext(), options, func(r query.Reader) error { return respond(r, options.Consistency.Level) })
}

// lineProducer makes the lines of a streamed response, and passes each to send.
type lineProducer func(ctx context.Context, send func(line any) error) error

// sendLines answers in NDJSON. A small read sends its status only with its first lines, so that it can still
// be refused with 503 if it turns out to be heavy.
func (s *Server) sendLines(c *call, write lineProducer) error {
	if c.share.Light() && c.Request().Method != http.MethodHead {
		c.Response().Header().Set("Content-Type", v1.MediaNDJSON)
	} else if !begin(c, v1.MediaNDJSON) {
		return nil
	}

	err := s.streamLines(c, write)
	if !c.Response().Committed && s.draining.Err() != nil {
		return cluster.ErrStopping
	}
	if !c.Response().Committed {
		return err
	}
	if err != nil && c.Request().Context().Err() == nil {
		s.config.Logger.WarnContext(c.Request().Context(), "a response was cut off", "path", c.Request().URL.Path, "error", err)
	}
	return nil
}

// streamLines sends the lines of a pass. While none are ready, as during a sort, it sends empty
// ones, so that the client keeps waiting and a stopping node or a revoked key ends the work.
func (s *Server) streamLines(c *call, write lineProducer) error {
	ctx, stop := context.WithCancelCause(c.Request().Context())
	var mu sync.Mutex
	to := &exportStream{server: s, call: c}
	lines := json.NewEncoder(to)
	lines.SetEscapeHTML(false)
	mayBeRefused := !c.Response().Committed
	var pulse sync.WaitGroup
	pulse.Go(func() {
		ticker := time.NewTicker(tablePulse)
		defer ticker.Stop()
		for first := true; ; first = false {
			select {
			case <-ctx.Done():
				return
			case <-ticker.C:
			}
			if first && mayBeRefused { // it may just be waiting for a slot
				continue
			}
			mu.Lock()
			if to.piece.Len() == 0 {
				to.piece.WriteString("{}\n")
			}
			if err := to.push(); err != nil {
				stop(err)
			}
			mu.Unlock()
		}
	})
	err := write(ctx, func(line any) error {
		mu.Lock()
		defer mu.Unlock()
		return lines.Encode(line)
	})
	cause := context.Cause(ctx)
	stop(nil)
	pulse.Wait()
	if cause != nil {
		return cause
	}
	if err != nil {
		refusal, refused := errors.AsType[*fault.Error](err)
		if refused && refusal.Code == v1.CodeOverloaded && !c.Response().Committed {
			return err
		}

		why := "the node could not complete it; its log says why"
		if refused {
			why, err = refusal.Detail+": "+refusal.Fix, nil
		}
		err = errors.Join(err, lines.Encode(map[string]string{"error": why}))
	}
	return errors.Join(err, to.push())
}
