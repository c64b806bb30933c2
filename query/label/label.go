package label

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/defense"
	"github.com/stemedb/stemedb/query"
)

// Of returns the label of the row that has a key, which may be a retired one. It is "" for a row without a
// label, and for any other subject.
func Of(r query.Reader, subject string) (string, error) {
	_, texts, err := keyAndTexts(r, subject)
	return first(texts), err
}

// keyAndTexts returns the key that a matched row has now, and the values that can serve as its label.
func keyAndTexts(r query.Reader, subject string) (key string, texts []string, _ error) {
	if !assertion.IsRowKey(subject) {
		return "", nil, nil
	}
	row, err := rowOf(r, subject)
	if row.Key == "" || err != nil {
		return "", nil, err
	}
	predicate, err := predicateOf(r, row)
	if err != nil {
		return "", nil, err
	}
	texts, err = values(r, row.Key, predicate)
	return row.Key, texts, err
}

// Among returns the key and the label of the row that has some names, as an answer has read them. Both are
// "" if these are not the names of a row.
func Among(r query.Reader, names []string) (key, label string, _ error) {
	at := slices.IndexFunc(names, assertion.IsRowKey)
	if at < 0 {
		return "", "", nil
	}
	key, texts, err := keyAndTexts(r, names[at])
	return key, first(texts), err
}

// Answer is Reader.Answer, with the label if the subject is the key of a row.
func Answer(r query.Reader, req query.AnswerRequest) (*v1.AnswerResponse, error) {
	out, err := r.Answer(req)
	if err != nil {
		return nil, err
	}
	out.Label, err = Of(r, req.Filter.Subject)
	return out, err
}

// rowOf returns the row that has a name, without its label. The key is "" if the reader sees no such row.
func rowOf(r query.Reader, name string) (row v1.LabelledRow, _ error) {
	if !r.Sees(name) {
		return row, nil
	}
	names, joins, err := r.SubjectNames(ask(name, ""))
	if err != nil {
		return row, err
	}
	slices.Sort(names)
	key := query.CanonicalName(names, joins)
	if !assertion.IsRowKey(key) { // a person may have made the key an alias of a name
		at := slices.IndexFunc(names, assertion.IsRowKey)
		if at < 0 {
			return row, nil
		}
		key = names[at]
	}
	row.Key = key
	for _, join := range joins {
		if _, _, isRecord := join.Entry.Record(); isRecord {
			row.Records = append(row.Records, join.Entry.Name)
		}
	}
	row.Records = query.SortedSet(row.Records)
	return row, nil
}

// values returns the values of an answer that can serve as a label, in words and in the order of the table.
func values(r query.Reader, key, predicate string) (texts []string, _ error) {
	if predicate == "" {
		return nil, nil
	}
	a := ask(key, predicate)
	q, resolution, err := r.ResolveOneOfMany(a, query.ParsedDefaultLens)
	if err != nil {
		return nil, err
	}
	j := resolution.Judgement
	if err := r.ApplySpellings(&q, j); err != nil {
		return nil, err
	}
	found, err := r.Findings(a, &q)
	if err != nil {
		return nil, err
	}
	for _, v := range j.Shown {
		if !v.Denied && !q.Rules.IsUnknown(v.Object) && !slices.ContainsFunc(found.Of(v.Object), isInjection) {
			texts = append(texts, q.Rules.Words(v))
		}
	}
	return texts, nil
}

func isInjection(f assertion.Finding) bool { return f.Code == string(defense.CodePromptInjection) }

func ask(subject, predicate string) query.Ask {
	return query.Ask{Aliases: true, Terse: true}.About(subject, predicate)
}

// first returns the first of some texts, cut to the length of a name.
func first(texts []string) string {
	if len(texts) == 0 {
		return ""
	}
	if len(texts[0]) <= assertion.MaxNameBytes {
		return texts[0]
	}
	return strings.ToValidUTF8(texts[0][:assertion.MaxNameBytes-len("…")], "") + "…"
}
