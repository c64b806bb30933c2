package console

import (
	"bytes"
	"cmp"
	"html/template"
	"io/fs"
	"net/http"
	"path"
	"regexp"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/parser"

	"github.com/stemedb/stemedb/docs"
)

// fileLink matches a link to a file, or an image: its mark, its text, its path and its fragment.
var fileLink = regexp.MustCompile(`(!?)\[([^\]]+)\]\(([^)#:\s]+)(#[^)]*)?\)`)

// runbookPage shows a runbook, or a page in another folder of the manual.
func runbookPage(v *visit) (*page, error) {
	folder, name := cmp.Or(v.Param("in"), "runbooks"), strings.TrimSuffix(v.r.PathValue("name"), ".md")
	source, err := docs.Pages.ReadFile(folder + "/" + name + ".md")
	if err != nil {
		return nil, &refusal{http.StatusNotFound, "There is no such runbook."}
	}

	source = fileLink.ReplaceAllFunc(source, func(link []byte) []byte { return []byte(relink(folder, string(link))) })
	markdown := goldmark.New(
		goldmark.WithExtensions(extension.NewTable(extension.WithTableCellAlignMethod(extension.TableCellAlignNone))),
		goldmark.WithParserOptions(parser.WithAutoHeadingID()),
	)
	var body bytes.Buffer
	if err := markdown.Convert(source, &body); err != nil {
		return nil, err
	}

	title := "Manual: " + name
	if folder == "runbooks" {
		title = "Runbook " + name
	}
	return &page{Template: "runbook", Title: title, Data: template.HTML(body.String())}, nil
}

// relink points a link in a folder of the manual at the console. The program has no images, and no files but the pages.
func relink(folder, link string) string {
	parts := fileLink.FindStringSubmatch(link)
	isImage, text, file, fragment := parts[1] != "", parts[2], path.Join(folder, parts[3]), parts[4]
	if isImage {
		return ""
	}
	if _, err := fs.Stat(docs.Pages, file); err != nil || path.Ext(file) != ".md" {
		return text + " (`" + path.Join("docs", file) + "` in the source code)"
	}

	in := strings.TrimPrefix(path.Dir(file), "runbooks")
	return "[" + text + "](" + address("/console/runbook/"+strings.TrimSuffix(path.Base(file), ".md"), "in", in) + fragment + ")"
}
