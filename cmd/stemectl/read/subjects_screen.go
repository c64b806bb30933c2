package read

import (
	"cmp"
	"context"
	"io"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/presentation"
	"github.com/stemedb/stemedb/frontend/rowlabel"
)

// subjectNames is what a person is told about the names of listed subjects.
type subjectNames struct {
	joined presentation.Joined
	labels map[string]string
}

// merge makes one subject of those on a page that aliases join, and reads the labels.
func (n *subjectNames) merge(ctx context.Context, c *client.Client, page *v1.SubjectsResponse, at client.Consistency) (err error) {
	names := make([]string, len(page.Subjects))
	for i, s := range page.Subjects {
		names[i] = s.Subject
	}
	n.joined, err = presentation.ReadJoined(ctx, c, names, at)
	if err != nil {
		return err
	}
	for i, name := range names {
		if concept := n.joined[name]; concept != nil {
			truncated := concept.Truncated && len(concept.Predicates) >= v1.MaxLimit // it may also have too many children
			page.Subjects[i] = v1.Subject{Subject: concept.Canonical, Predicates: concept.Predicates, Truncated: truncated}
			names[i] = concept.Canonical
		}
	}
	slices.SortFunc(page.Subjects, func(a, b v1.Subject) int { return cmp.Compare(a.Subject, b.Subject) })
	page.Subjects = slices.CompactFunc(page.Subjects, func(a, b v1.Subject) bool { return a.Subject == b.Subject })
	n.labels, err = rowlabel.ForPeople(ctx, c, names)
	return err
}

// print leaves out the predicates of the notes that jobs keep on matches, as the console does.
func (n *subjectNames) print(w io.Writer, subjects []v1.Subject) {
	shell.Headings(w, "SUBJECT", shell.Text("PREDICATES"), shell.Text("ALIASES"))
	for _, s := range subjects {
		aliases := ""
		if concept := n.joined[s.Subject]; concept != nil {
			names := slices.Sorted(slices.Values(concept.Names))
			aliases = listCell(w, slices.DeleteFunc(names, func(name string) bool { return name == s.Subject }))
		}
		predicates := slices.DeleteFunc(slices.Sorted(slices.Values(s.Predicates)), assertion.IsMatching)
		shell.Row(w, subjectCell(w, s.Subject, n.labels[s.Subject]), listCell(w, predicates), aliases)
	}
}
