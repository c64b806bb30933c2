package console

import (
	"fmt"
	"net/url"
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// ruleOffer is a standing rule with its preview, as the pages offer it.
type ruleOffer struct{ v1.RuleOffer }

func ruleOffers(offers []v1.RuleOffer) (all []ruleOffer) {
	for _, o := range offers {
		all = append(all, ruleOffer{o})
	}
	return all
}

// Changes counts the answers that would read differently. A tie that ends is one of them, and so is another spelling.
func (o ruleOffer) Changes() int { return o.Preview.Changes + o.Preview.Ties + o.Preview.Respelt }

func (o ruleOffer) name() string { return o.Lens + o.Predicate }

// Shown stands in the form for the preview: its count, the digest of all its rows, and the rule's name.
func (o ruleOffer) Shown() string {
	return fmt.Sprintf("%d %s %s", o.Changes(), o.Preview.Digest, o.name())
}

// shownRule is what a form has of a ruleOffer.
type shownRule struct{ field, changes, name string }

func shownRules(form url.Values) (all []shownRule) {
	for _, field := range form["shown"] {
		changes, rest, _ := strings.Cut(field, " ")
		_, name, _ := strings.Cut(rest, " ")
		all = append(all, shownRule{field, changes, name})
	}
	return all
}

// checkEffects refuses rules that would change other answers than their form has shown.
func checkEffects(form url.Values, rules []v1.RuleOffer) error {
	for _, shown := range shownRules(form) {
		for _, now := range ruleOffers(rules) {
			switch {
			case now.name() != shown.name, now.Shown() == shown.field:
			case strconv.Itoa(now.Changes()) != shown.changes:
				return stale("the rule for %s would change %s by now", clip(60, shown.name), count(now.Changes(), "answer"))
			default:
				return stale("the rule for %s would make other changes by now", clip(60, shown.name))
			}
		}
	}
	return nil
}
