package console

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// seenField is the hidden field with the log index that a form's page has shown. render adds it to every form.
const seenField = "seen"

// form serves a form that changes something. It gives every such form the same three rules:
//   - A request goes on if the browser leaves, as it does at a second click.
//   - The same form waits until that request has ended. It then finds its work done, which do must report as a success.
//   - If do fails, the visitor gets the form's page again, with the reason and with what they had typed.
func (c *Console) form(do func(*visit, url.Values) (*page, error)) http.Handler {
	return c.page(func(v *visit) (*page, error) {
		form, err := v.readForm()
		if err != nil {
			return nil, err
		}
		v.Leaderless = false // wait for a leader rather than act on an old state
		v.ctx = context.WithoutCancel(v.ctx)

		release, err := c.awaitSameForm(v.r)
		if err != nil {
			return nil, err
		}
		defer release()

		p, err := do(v, form)
		if err == nil || !form.Has("back") {
			return p, err
		}
		c.refuseForm(v, err)
		return nil, nil
	})
}

// awaitSameForm waits until this node works on no other request with the same fields.
func (c *Console) awaitSameForm(r *http.Request) (release func(), _ error) {
	key, done := sha256.Sum256([]byte(r.URL.Path+"?"+r.PostForm.Encode())), make(chan struct{})
	for {
		earlier, busy := c.submitted.LoadOrStore(key, done)
		if !busy {
			return func() { c.submitted.Delete(key); close(done) }, nil
		}

		select {
		case <-earlier.(chan struct{}):
		case <-r.Context().Done():
			return nil, r.Context().Err()
		}
	}
}

// seen is the log index that the page of the visitor's form has shown. A form that no page has made has none.
func (v *visit) seen() (index uint64, known bool) {
	index, err := strconv.ParseUint(v.r.PostForm.Get(seenField), 10, 53)
	return index, err == nil
}

// unseen reports whether a record was stored after the page of the visitor's form was made.
func (v *visit) unseen(logIndex uint64) bool {
	index, known := v.seen()
	return known && logIndex > index
}

// asSeen is the context for a write that the node is to refuse if it would replace what the visitor has not seen.
func (v *visit) asSeen() context.Context {
	if index, known := v.seen(); known {
		return client.UnchangedSince(v.ctx, index)
	}
	return v.ctx
}

// firstRead notes the log index of a visit's first read. All that its page shows is at least as new.
type firstRead struct {
	http.RoundTripper
	index *atomic.Uint64
}

func (f firstRead) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := f.RoundTripper.RoundTrip(r)
	if err == nil && response.Header.Get(v1.HeaderConsistency) != "" {
		index, _ := strconv.ParseUint(response.Header.Get(v1.HeaderIndex), 10, 64) // a refusal has none
		f.index.CompareAndSwap(0, index)
	}
	return response, err
}

// postingForm matches no stored text, in which templates escape "<".
var postingForm = regexp.MustCompile(`<form [^>]*method="post"[^>]*>`)

// withSeen adds seenField to the forms of a page. A form that is only sent again has that of its own page.
func (v *visit) withSeen(page []byte) []byte {
	index := v.firstIndex.Load()
	if index == 0 || bytes.Contains(page, []byte(`" data-again>`)) {
		return page
	}
	return postingForm.ReplaceAll(page, fmt.Appendf(nil, `${0}<input type="hidden" name="%s" value="%d">`, seenField, index))
}

type unsavedView struct {
	Action string
	// Fields are those of the form, unless it has a file.
	Fields url.Values
	Typed  []string
}

// unsavedPage answers a form whose session has ended, and offers to send it again after a new sign-in.
func unsavedPage(v *visit) (*page, error) {
	view := unsavedView{Action: v.r.URL.RequestURI()}
	if !strings.HasPrefix(v.r.Header.Get("Content-Type"), "multipart/") {
		form, err := v.readForm()
		if err != nil {
			return nil, err
		}
		view.Fields, view.Typed = form, typedTexts(form)
	}
	return &page{Template: "unsaved", Title: "Nothing was saved", Status: http.StatusUnauthorized, Data: view}, nil
}
