package console

import (
	"bytes"
	"html/template"
	"net/http"
	"regexp"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/parser"

	"github.com/stemedb/stemedb/docs/runbooks"
)

// Links that leave docs/runbooks lead to files that are not in the binary.
var (
	repositoryLink = regexp.MustCompile(`\[([^\]]+)\]\(\.\./\.\./([^)#]+)[^)]*\)`)
	manualLink     = regexp.MustCompile(`\[([^\]]+)\]\(\.\./([^)#]+)[^)]*\)`)
)

func runbookPage(v *visit) (*page, error) {
	name := strings.TrimSuffix(v.r.PathValue("name"), ".md") // runbooks link to each other by file name
	source, err := runbooks.Pages.ReadFile(name + ".md")
	if err != nil {
		return nil, &refusal{http.StatusNotFound, "There is no such runbook."}
	}
	source = repositoryLink.ReplaceAll(source, []byte("$1 (`$2`)"))
	source = manualLink.ReplaceAll(source, []byte("$1 (`docs/$2`)"))
	markdown := goldmark.New(
		goldmark.WithExtensions(extension.NewTable(extension.WithTableCellAlignMethod(extension.TableCellAlignNone))),
		goldmark.WithParserOptions(parser.WithAutoHeadingID()),
	)
	var body bytes.Buffer
	if err := markdown.Convert(source, &body); err != nil {
		return nil, err
	}
	return &page{Template: "runbook", Title: "Runbook " + name, Data: template.HTML(body.String())}, nil
}
