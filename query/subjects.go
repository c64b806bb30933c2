package query

import "github.com/stemedb/stemedb/api/v1"

// SubjectsRequest asks for a page of the subjects that begin with a prefix.
type SubjectsRequest struct {
	Prefix string
	Limit  int
	Cursor string
}

// Subjects lists subjects with their predicates.
func (r Reader) Subjects(req SubjectsRequest) (*v1.SubjectsResponse, error) {
	subjects, next, err := r.subjects(req.Prefix, req.Cursor, req.Limit)
	if err != nil {
		return nil, err
	}
	out := &v1.SubjectsResponse{NextCursor: next, Index: r.index()}
	out.Subjects, err = fillPage(subjects, req.Limit, func(s string) (v1.Subject, error) {
		predicates, err := r.view.Predicates(s, v1.MaxLimit+1)
		return v1.Subject{Subject: s, Predicates: append([]string{}, firstN(predicates, v1.MaxLimit)...), Truncated: len(predicates) > v1.MaxLimit}, err
	})
	switch {
	case err != nil:
	case len(out.Subjects) < len(subjects): // ask for the cursor of the shorter page
		_, out.NextCursor, err = r.subjects(req.Prefix, req.Cursor, len(out.Subjects))
	case len(subjects) == 0:
		out.DidYouMean, err = r.suggest(Ask{Filter: Under(req.Prefix, "")})
	}
	return out, err
}
