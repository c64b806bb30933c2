package console

import (
	"bytes"
	"cmp"
	"embed"
	"html/template"
	"io"
	"net/http"
	"sync"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/presentation"
	"github.com/stemedb/stemedb/internal/text/display"
)

//go:embed templates static
var files embed.FS

// page is what a template is given.
type page struct {
	// Template is the file in templates/, without .html, that defines "main".
	Template string
	Title    string
	// Status is that of the response; 0 is 200.
	Status int
	// Watch is a stream of changes on which the script reloads the page's live regions;
	// Poll makes it do so every so many seconds.
	Watch string
	Poll  int
	// Lasts is set for a live page that does not follow the log. It is kept that long, unless a member's state changes.
	Lasts time.Duration
	Data  any

	// Visit and Notice are filled in by render.
	Visit  *visit
	Notice string
}

// parsePage joins a page with the layout and the shared parts.
func parsePage(name string) (*template.Template, error) {
	return template.New("").Funcs(template.FuncMap{
		"address": address, "clip": clip, "visible": visible, "sentence": sentence, "words": words,
		"day": day, "moment": moment, "bound": bound, "percent": percent, "count": count, "digits": presentation.Digits, "fixed": fixed,
		"finding": findingText, "attribution": v1.Attribution, "classes": assertion.SourceClasses,
		"classExample": classExample, "classAgeing": classAgeing, "fullStop": fullStop, "listedValue": listedValue, "subject": subjectName,
		"agreement": presentation.Agreement, "reliability": presentation.Reliability, "copying": presentation.Copying,
		"marked": marked, "markedFix": markedFix, "keyName": keyName, "display": display.Value, "list": func(items ...string) []string { return items },
	}).ParseFS(files, "templates/shared/*.html", "templates/"+name+".html")
}

// execute writes a page. Each template is parsed when it is first shown: together they are half of
// the objects that the garbage collector of a new node would have to mark.
func (c *Console) execute(w io.Writer, p *page) error {
	parse, _ := c.templates.LoadOrStore(p.Template, sync.OnceValues(func() (*template.Template, error) { return parsePage(p.Template) }))
	t, err := parse.(func() (*template.Template, error))()
	if err != nil {
		return err
	}
	return t.ExecuteTemplate(w, "layout.html", p)
}

func (c *Console) render(v *visit, p *page) {
	p.Visit, p.Notice = v, cmp.Or(v.takeNotice(), v.filterNote)
	var body bytes.Buffer
	if err := c.execute(&body, p); err != nil {
		c.config.Logger.ErrorContext(v.ctx, "a page of the console failed", "page", p.Template, "error", err)
		http.Error(v.w, "This page could not be shown. The node's log says why.", http.StatusInternalServerError)
		return
	}
	labelled := v.withLabels(body.Bytes())
	if p.Poll > 0 {
		labelled = v.withVersion(p, labelled)
	}
	if v.unchanged {
		return
	}

	labelled = v.withSeen(labelled)
	if refused := v.Refused(); refused != nil {
		p.Status, labelled = refused.Status, refused.refill(labelled)
	}

	v.w.Header().Set("Content-Type", "text/html; charset=utf-8")
	v.w.WriteHeader(cmp.Or(p.Status, http.StatusOK))
	_, _ = v.w.Write(labelled) // fails only if the browser has left
}
