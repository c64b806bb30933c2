package console

import (
	"maps"
	"net/url"
	"slices"
	"strings"
)

// The import form holds its state in one hidden field, because a preview shows only some of the controls. The state has
// what the visitor has chosen, and every value of the last preview. A control that comes back with another value than it
// was given is a new choice, and one that was not shown changes nothing.
//
// Each preview begins with the choices alone, and proposes the rest anew: from the file, or from the source's last
// mapping. An import proposes nothing, since it must do what the visitor has seen.

const (
	stateField   = "state"
	chosenPrefix = "chosen."
	shownPrefix  = "shown."
	// contentField has a digest of the file, and guessField an importGuess.
	contentField = "content"
	guessField   = "guess"
)

// unrecordedFields are no part of the state. Each request brings its own, and none is a choice to keep.
var unrecordedFields = []string{stateField, seenField, changesField, "keys", "modified", "modified_before", "next_of", "vouch"}

// Browsers and multipart readers disagree about quotes and backslashes in the name of a field.
var (
	escapeName   = strings.NewReplacer(`%`, "%25", `"`, "%22", `\`, "%5C").Replace
	unescapeName = strings.NewReplacer("%25", `%`, "%22", `"`, "%5C", `\`).Replace
)

// readImportForm adds the controls that were posted to the state. content is a digest of the file.
func readImportForm(posted url.Values, content string, isPreview bool) (*importForm, error) {
	state, err := url.ParseQuery(posted.Get(stateField))
	if err != nil {
		return nil, badRequest("The form's choices cannot be read (%v). Reload the page.", err)
	}

	previewed := posted.Has(stateField)
	f := &importForm{
		Values: url.Values{}, chosen: withoutPrefix(state, chosenPrefix), before: withoutPrefix(state, shownPrefix),
		isPreview: isPreview, proposes: isPreview || !previewed,
	}
	if !f.proposes {
		maps.Copy(f.Values, f.before)
	}

	changed := url.Values{}
	for name, sent := range posted {
		name, values := unescapeName(name), filledValues(sent)
		switch {
		case slices.Contains(unrecordedFields, name):
			f.Values[name] = values
		case !previewed || !slices.Equal(values, f.before[name]):
			changed[name] = values
		}
	}
	maps.Copy(f.chosen, changed)

	if f.proposes {
		maps.Copy(f.Values, f.chosen)
	} else {
		maps.Copy(f.Values, changed)
	}
	otherFile := f.before.Has(contentField) && f.before.Get(contentField) != content
	otherSource := previewed && (changed.Has("source") || changed.Has("source_column"))
	if otherFile || otherSource {
		f.forgetConsents()
	}
	f.Set(contentField, content)
	f.Set(guessField, f.before.Get(guessField))
	return f, nil
}

func withoutPrefix(state url.Values, prefix string) url.Values {
	found := url.Values{}
	for key, values := range state {
		if name, ok := strings.CutPrefix(key, prefix); ok {
			found[name] = filledValues(values)
		}
	}
	return found
}

// filledValues drops the empty values, by which a box that is not ticked says that it was shown. It also
// undoes a browser's change of line ends.
func filledValues(sent []string) (values []string) {
	for _, value := range sent {
		if value != "" {
			values = append(values, strings.ReplaceAll(value, "\r\n", "\n"))
		}
	}
	return values
}

// forgetConsents is for another file or source. A consent is given to the changes that one file would make to its sources.
func (f *importForm) forgetConsents() {
	names := []string{"take_over"}
	for c := range consentLabels {
		names = append(names, f.Consent(c).Name)
	}

	for _, name := range names {
		f.Del(name)
		f.chosen.Del(name)
	}
}

// IsChosen reports whether the visitor has set a control, or cleared it.
func (f *importForm) IsChosen(name string) bool { return f.chosen.Has(name) }

// propose gives a control a value, unless the visitor has chosen one.
func (f *importForm) propose(name, value string) {
	if f.proposes && !f.IsChosen(name) {
		f.Set(name, value)
	}
}

// State is the value of the hidden field.
func (f *importForm) State() string {
	state := url.Values{}
	for name, values := range f.chosen {
		if len(values) == 0 {
			values = []string{""}
		}
		state[chosenPrefix+name] = values
	}

	for name, values := range f.Values {
		if !slices.Contains(unrecordedFields, name) {
			state[shownPrefix+name] = filledValues(values)
		}
	}
	return state.Encode()
}
