package records

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
)

// SubjectsRequest asks for a page of the subjects that begin with a prefix.
type SubjectsRequest struct {
	Prefix string
	Limit  int
	Cursor string
}

// Subjects lists subjects with their predicates.
func Subjects(r query.Reader, req SubjectsRequest) (*v1.SubjectsResponse, error) {
	subjects, next, err := r.SubjectsInUse(req.Prefix, req.Cursor, req.Limit)
	if err != nil {
		return nil, err
	}
	out := &v1.SubjectsResponse{NextCursor: next, Index: r.Index()}
	out.Subjects, err = paging.Fill(subjects, req.Limit, func(s string) (v1.Subject, error) {
		predicates, err := r.View.Predicates(s, v1.MaxLimit+1)
		return v1.Subject{Subject: s, Predicates: append([]string{}, paging.First(predicates, v1.MaxLimit)...), Truncated: len(predicates) > v1.MaxLimit}, err
	})
	switch {
	case err != nil:
	case len(out.Subjects) < len(subjects): // ask for the cursor of the shorter page
		_, out.NextCursor, err = r.SubjectsInUse(req.Prefix, req.Cursor, len(out.Subjects))
	case len(subjects) == 0:
		out.DidYouMean, err = r.Suggest(query.Ask{Filter: query.Under(req.Prefix, "")})
	}
	return out, err
}
