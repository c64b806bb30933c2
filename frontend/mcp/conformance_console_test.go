package mcp

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/client"
)

var noticePattern = regexp.MustCompile(`<p class="notice"[^>]*>([^<]*)`)

// correctInConsole takes a step "correct" as a person does, who presses Correct at the value to replace, or else at
// the newest one. It returns the notice on the next page.
func (s memoryStep) correctInConsole(t *testing.T, c *client.Client, prefix string) string {
	form := url.Values{"back": {"/console/memory"}, "value": {fmt.Sprint(s.Args[2])}}
	for _, claim := range s.claims(t, c, prefix) {
		if wanted := s.Options["replaces"]; wanted == nil || wanted == claim.Object.String() {
			form.Set("hash", cmp.Or(form.Get("hash"), claim.Hash.String()))
		}
	}

	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, c.Endpoints()[0]+"/console/correct", strings.NewReader(form.Encode()))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	request.Header.Set("Sec-Fetch-Site", "same-origin")

	jar, _ := cookiejar.New(nil)
	response, err := (&http.Client{Jar: jar}).Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	page, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}

	notice := noticePattern.FindSubmatch(page)
	if notice == nil {
		t.Fatalf("%s without a notice:\n%s", response.Status, page)
	}
	return string(notice[1])
}
