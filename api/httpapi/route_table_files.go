package httpapi

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/incomplete"
	"github.com/stemedb/stemedb/internal/text/sheet"
	"github.com/stemedb/stemedb/query/table"
)

// tableMedia are the media types of the formats of a table.
var tableMedia = map[string]string{"ndjson": v1.MediaNDJSON, "csv": v1.MediaCSV, "parquet": v1.MediaParquet, "xlsx": v1.MediaXLSX}

// tableFile says how a table is sent if it is not sent as lines.
type tableFile struct {
	format sheet.Format
	layout sheet.Layout
	// acceptsLoss says that strict=false was given.
	acceptsLoss bool
}

// parseTableFile returns nil for NDJSON. A file has no room for whole answers, so it gets their sources.
func parseTableFile(q *queryString, request *table.TableRequest) *tableFile {
	format := sheet.Format{Name: cmp.Or(q.Get("format"), "ndjson"), ExactCSV: q.flag("exact_csv", false)}
	file := &tableFile{format, sheet.Layout{Verdicts: q.flag("verdicts", false), Rivals: request.Rivals, Sources: request.Sources || request.Answers}, !q.flag("strict", true)}
	file.layout.Since = request.Since
	if tableMedia[format.Name] == "" {
		q.refuse(fault.Invalid("format", "not a format of tables", "use ndjson, csv, parquet or xlsx"))
	}
	if format.Name == "ndjson" {
		return nil
	}
	request.Sources, request.Answers, request.NoTotal = file.layout.Sources, false, false
	return file
}

// sendTableFile answers with a file. A failure is an ordinary problem as long as nothing was sent,
// and later cuts the connection, so that the client cannot take a part for the whole.
func (s *Server) sendTableFile(c *call, rows *table.Table, file *tableFile) error {
	header := c.Response().Header()
	header.Set("Content-Type", tableMedia[file.format.Name]+map[string]string{"csv": "; charset=utf-8"}[file.format.Name])
	header.Set("Content-Disposition", `attachment; filename="table.`+file.format.Name+`"`)
	if c.Request().Method == http.MethodHead {
		return c.NoContent(http.StatusOK)
	}
	ctx, stop := context.WithCancel(c.Request().Context())
	defer stop()
	defer context.AfterFunc(s.draining, stop)()
	to := &exportStream{server: s, call: c}
	err := file.write(ctx, c, rows, to)
	if loss, ok := errors.AsType[*incomplete.Loss](err); ok {
		err = refusalOf(loss)
	}

	switch {
	case err == nil:
		return nil
	case c.Response().Committed:
		if c.Request().Context().Err() == nil {
			s.config.Logger.WarnContext(ctx, "a table was cut off", "error", err)
		}
		if refusal, ok := errors.AsType[*fault.Error](err); ok && refusal.Code != v1.CodeOverloaded {
			// Without quotes, the reason stays inside the mark's unclosed one.
			to.piece.WriteString(strings.ReplaceAll(": "+refusal.Detail+"; "+refusal.Fix, `"`, "'"))
		}
		_ = to.push() // the mark of an incomplete file, for a proxy that hides how the connection ended
		panic(http.ErrAbortHandler)
	}
	header.Del("Content-Disposition")
	header.Del(v1.HeaderNote)
	if errors.Is(err, sheet.ErrTooLarge) {
		return fault.Invalid("format", err.Error(), "ask for csv or parquet")
	}
	if s.draining.Err() != nil {
		return cluster.ErrStopping
	}
	return err
}

func refusalOf(loss *incomplete.Loss) error {
	if loss.Expired {
		return &fault.Error{Code: v1.CodeHistoryExpired, Detail: loss.Detail, Fix: loss.Fix("strict=false")}
	}
	return fault.Invalid("strict", loss.Detail, loss.Fix("strict=false"))
}

// check returns an error if the file would lack a value without saying so.
func (f *tableFile) check(line v1.TableLine) error {
	switch {
	case f.acceptsLoss:
		return nil
	case line.Row != nil:
		return f.layout.Check(line.Row, f.format)
	default:
		return incomplete.Refuse(incomplete.Own(line.End))
	}
}

func (f *tableFile) write(ctx context.Context, c *call, rows *table.Table, to *exportStream) error {
	begin := sheet.NewHeld // since a refusal cannot follow a part of the file
	if f.acceptsLoss {
		begin = sheet.New
	}

	var out sheet.Writer
	defer func() {
		if out != nil {
			out.Abort()
		}
	}()
	return rows.Write(ctx, func(line v1.TableLine) (err error) {
		if err := f.check(line); err != nil {
			return err
		}

		switch {
		case line.Header != nil:
			f.layout.Begin(line.Header, f.format)
			out, err = begin(to, f.format, f.layout.Header())
			return err
		case line.Row != nil:
			return out.Row(f.layout.Cells(line.Row, f.format)...)
		}
		line.End.Notes = append(line.End.Notes, sheet.Notes(out)...)
		setTableEnd(c, line.End)
		err, out = out.Close(), nil
		if err != nil {
			return err
		}
		return to.push()
	})
}

// setTableEnd puts the end of a table into headers, or into trailers if the headers have been sent.
func setTableEnd(c *call, end *v1.TableEnd) {
	add := func(name, value string) {
		if c.Response().Committed {
			name = http.TrailerPrefix + name
		}
		c.Response().Header().Add(name, value)
	}
	add(v1.HeaderTotal, strconv.Itoa(end.Total))
	if end.NextCursor != "" {
		add(v1.HeaderNextCursor, end.NextCursor)
	}
	if end.NextAfter != "" {
		add(v1.HeaderNextAfter, url.QueryEscape(end.NextAfter))
	}
	for _, note := range end.Notes {
		add(v1.HeaderNote, strconv.QuoteToASCII(note))
	}
}
