package console

import (
	"bytes"
	"cmp"
	"embed"
	"fmt"
	"html/template"
	"net/http"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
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
	Data  any

	// Visit and Notice are filled in by render.
	Visit  *visit
	Notice string
}

// parseTemplates joins each page with the layout and the shared parts.
func parseTemplates() (map[string]*template.Template, error) {
	shared, err := template.New("").Funcs(template.FuncMap{
		"address": address, "clip": clip, "visible": visible, "sentence": sentence, "words": words,
		"day": day, "moment": moment, "percent": percent, "count": count, "digits": digits, "fixed": fixed,
		"finding": findingText, "attribution": v1.Attribution, "classes": assertion.SourceClasses,
		"classExample": classExample, "classAgeing": classAgeing, "fullStop": fullStop, "valueText": valueText,
		"list": func(items ...string) []string { return items },
	}).ParseFS(files, "templates/shared/*.html")
	if err != nil {
		return nil, fmt.Errorf("console: %w", err)
	}
	entries, err := files.ReadDir("templates")
	if err != nil {
		return nil, fmt.Errorf("console: %w", err)
	}
	pages := map[string]*template.Template{}
	for _, entry := range entries {
		name, isPage := strings.CutSuffix(entry.Name(), ".html")
		if !isPage {
			continue
		}
		t, err := shared.Clone()
		if err == nil {
			pages[name], err = t.ParseFS(files, "templates/"+entry.Name())
		}
		if err != nil {
			return nil, fmt.Errorf("console: %w", err)
		}
	}
	return pages, nil
}

func (c *Console) render(v *visit, p *page) {
	p.Visit, p.Notice = v, v.takeNotice()
	var body bytes.Buffer
	if err := c.templates[p.Template].ExecuteTemplate(&body, "layout.html", p); err != nil {
		c.config.Logger.ErrorContext(v.ctx, "a page of the console failed", "page", p.Template, "error", err)
		http.Error(v.w, "This page could not be shown. The node's log says why.", http.StatusInternalServerError)
		return
	}
	v.w.Header().Set("Content-Type", "text/html; charset=utf-8")
	v.w.WriteHeader(cmp.Or(p.Status, http.StatusOK))
	_, _ = body.WriteTo(v.w) // fails only if the browser has left
}
