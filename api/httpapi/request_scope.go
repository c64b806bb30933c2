package httpapi

import (
	"fmt"
	"net/url"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// readScope sets the scope of a call to the prefix of its API key or that in v1.HeaderScope, whichever
// is narrower. It sends the header back, by which a client knows that the node has heeded it.
func (c *call) readScope() error {
	c.scope = auth.Scope(c.key)
	given := c.Request().Header[v1.HeaderScope]
	if len(given) == 0 {
		return nil
	}
	prefix, err := url.PathUnescape(given[0])
	if err != nil || len(given) > 1 || prefix == "" || len(prefix) > assertion.MaxNameBytes || !utf8.ValidString(prefix) || strings.ContainsFunc(prefix, unicode.IsControl) {
		return fault.Invalid(v1.HeaderScope, "not one prefix of subjects", "send it once, percent-encoded, as in alice%2F")
	}
	prefix = unicode15.NFC(prefix)
	if !strings.HasPrefix(c.scope, prefix) {
		if err := c.checkInScope(v1.HeaderScope, prefix); err != nil {
			return err
		}
		c.scope = prefix
	}
	c.Response().Header()[v1.HeaderScope] = given
	return nil
}

// restriction says what the call is restricted to, for a refusal.
func (c *call) restriction() string {
	who := "the request"
	if c.scope == auth.Scope(c.key) {
		who = auth.Holder(c.key)
	}
	return fmt.Sprintf("%v: %s is restricted to subjects that begin with %q", auth.ErrOutOfScope, who, c.scope)
}

// checkInScope refuses a subject, or a prefix of subjects, that is not wholly in the scope of the call.
func (c *call) checkInScope(field, subject string) error {
	if strings.HasPrefix(unicode15.NFC(subject), c.scope) {
		return nil
	}
	return fault.OutOfScope(field, c.restriction(), "name a subject, or a prefix of subjects, in the scope of the key")
}
