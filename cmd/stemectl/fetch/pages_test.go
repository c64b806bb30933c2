package fetch

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/importer/job"
	"github.com/stemedb/stemedb/importer/table"
)

// pagedAPI is one way to send a table in two pages. In its texts, ROWS stands for a page's rows and URL for the table's address.
type pagedAPI struct {
	// header is sent with the first page, and query asks for the second.
	header, query string
	first, second string
	// rows is the path to them, and where is what the refusal names.
	rows, where string
}

var pagedAPIs = []pagedAPI{
	{header: `Link: <URL?p=2>; rel="next", <URL?p=9>; rel="last"`, query: "p=2", first: "ROWS", where: "its Link header"},
	{header: `Link: <URL>; rel=first, </wells?p=2>; REL="last next"`, query: "p=2", first: "ROWS", where: "its Link header"},
	{header: `Link: <wells?p=2>; rel=next`, query: "p=2", first: "ROWS", where: "its Link header"},
	{query: "page[number]=2", first: `{"items": ROWS, "links": {"next": "URL?page[number]=2"}}`, where: `"links.next"`},
	{header: `X-Next-Page: 2`, query: "page=2", first: "ROWS", where: "its X-Next-Page header"},
	{query: "p=2", first: `{"items": ROWS, "next": "URL?p=2"}`, second: `{"items": ROWS, "next": null}`, where: `"next"`},
	{query: "p=2", first: `{"@odata.nextLink": "?p=2", "items": ROWS}`, where: `"@odata.nextLink"`},
	{query: "p=2", first: `{"has_more": true, "_links": {"next": {"href": "/wells?p=2"}}, "items": ROWS}`, where: `"_links.next.href"`},
	{query: "p=2", first: `{"items": ROWS, "links": [{"rel": "self", "href": "URL"}, {"rel": "next", "href": "URL?p=2"}]}`, where: `"links.1.rel"`},
	{query: "pageToken=a%2Bb", first: `{"items": ROWS, "nextPageToken": "a+b"}`, second: `{"items": ROWS, "nextPageToken": ""}`, where: `"nextPageToken"`},
	{query: "cursor=x", first: `{"items": ROWS, "has_more": true, "meta": {"next_cursor": "x"}}`, where: `"meta.next_cursor"`},
	{query: "page=2", first: `{"items": ROWS, "has_more": true}`, where: `"has_more"`},
	{query: "page=2", first: `[{"page": 1, "pages": "2"}, ROWS]`, second: `[{"page": 2, "pages": "2"}, ROWS]`, rows: "1", where: `"0.pages"`},
	{query: "offset=1", first: `{"items": ROWS, "total": 2, "offset": 0, "limit": 1}`, second: `{"items": ROWS, "total": 2, "offset": 1}`, where: `"total"`},
	{query: "page=2", first: `{"items": ROWS, "meta": {"count": 1, "total_count": 2, "page": 1}}`,
		second: `{"items": ROWS, "meta": {"total_count": 2, "page": 2}}`, where: `"meta.total_count"`},
	{query: "page=1", first: `{"items": ROWS, "totalPages": 2, "number": 0, "last": false}`,
		second: `{"items": ROWS, "totalPages": 2, "number": 1, "last": true}`, where: `"totalPages"`},
	{query: "page=2", first: `{"items": ROWS, "isLast": false}`, where: `"isLast"`},
}

// serve returns the address of the table, and the options that read it.
func (api pagedAPI) serve(t *testing.T) (string, table.Options) {
	t.Helper()
	options, second := table.Options{Rows: cmp.Or(api.rows, "items")}, cmp.Or(api.second, `{"items": ROWS}`)
	if api.first == "ROWS" {
		options.Rows, second = "", "ROWS"
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.RawQuery == api.query {
			io.WriteString(w, strings.Replace(second, "ROWS", `[{"well": "W-2"}]`, 1))
			return
		}
		fill := strings.NewReplacer("ROWS", `[{"well": "W-1"}]`, "URL", "http://"+r.Host+"/wells")
		if name, value, found := strings.Cut(api.header, ": "); found {
			w.Header().Set(name, fill.Replace(value))
		}
		io.WriteString(w, fill.Replace(api.first))
	}))
	t.Cleanup(server.Close)
	return server.URL + "/wells", options
}

// wellsOf returns the wells of a table with spaces between them, or else the error.
func wellsOf(t *testing.T, from job.Origin, options table.Options) string {
	t.Helper()
	f := &Fetcher{Notes: io.Discard}
	in, err := f.Open(t.Context(), from, t.TempDir(), "", table.Resources{MaxBytes: 1 << 20})
	if err != nil {
		return err.Error()
	}
	defer in.Close()
	read, err := table.Open(t.Context(), in.File, options, []string{"well"})
	if err != nil {
		return err.Error()
	}
	column, _ := read.Index("well") // Open has found it
	var wells []string
	err = read.Each(t.Context(), func(row table.Row) error {
		wells = append(wells, row.Cell(column).Text)
		return nil
	})
	if err != nil {
		return err.Error()
	}
	return strings.Join(wells, " ")
}

func TestAReplyThatNamesANextPageIsRefused(t *testing.T) {
	for _, api := range pagedAPIs {
		address, options := api.serve(t)
		got := wellsOf(t, job.Origin{URL: address + "?key=s3cr"}, options)
		if !strings.Contains(got, "names a next page in "+api.where) || !strings.Contains(got, "--allow-partial") || strings.Contains(got, "s3cr") {
			t.Errorf("%+v gives %s", api, got)
		}
		if got := wellsOf(t, job.Origin{URL: address + "?" + api.query}, options); got != "W-2" {
			t.Errorf("the last page of %+v gives %s", api, got)
		}
		options.AllowPartial = true
		if got := wellsOf(t, job.Origin{URL: address}, options); got != "W-1" {
			t.Errorf("%+v gives %s if a part is allowed", api, got)
		}
	}
}

func TestAWholeReplyIsNotTakenForAPage(t *testing.T) {
	for _, api := range []pagedAPI{
		{header: `Link: <URL?a=;rel=next>; rel="prev", <URL>; rel="nextdoor"`, first: "ROWS"},
		{first: `{"items": [{"well": "W-1", "next": "URL"}]}`},
		{first: `{"data": [{"well": "W-1", "next": "URL", "links": {"next": "URL"}, "rel": "next"}]}`, rows: "data"},
		{first: `{"items": ROWS, "has_more": false, "next_cursor": "x"}`},
		{first: `{"items": ROWS, "next_update": "tomorrow", "next": false, "page": 1, "pages": 1}`},
		{first: `{"items": ROWS, "pages": 320, "number": 7}`},
		{first: `{"items": ROWS, "total": 1, "offset": 0, "limit": 100}`},
		{first: `{"hits": {"items": ROWS}, "total": 1, "offset": 0}`, rows: "hits.items"},
		{first: `[{"total": 1, "per_page": 50}, ROWS]`, rows: "1"},
		{first: `{"items": ROWS, "total": 950}`},
		{first: `{"items": ROWS, "total": 950, "page": 1, "pages": 1}`},
	} {
		api.query = "none"
		address, options := api.serve(t)
		if got := wellsOf(t, job.Origin{URL: address}, options); got != "W-1" {
			t.Errorf("%+v gives %s", api, got)
		}
	}
}

// serveCKAN has two wells, and names a next page in every reply. A page has as many rows as the parameter limit says.
func serveCKAN(t *testing.T) (string, table.Options) {
	t.Helper()
	rows := []string{`{"well": "W-1"}`, `{"well": "W-2"}`}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		limit, _ := strconv.Atoi(cmp.Or(r.FormValue("limit"), "1"))
		offset, _ := strconv.Atoi(r.FormValue("offset"))
		if offset > len(rows) {
			http.NotFound(w, r) // so that a command which never stops fails
			return
		}
		page := strings.Join(rows[offset:min(offset+limit, len(rows))], ",")
		fmt.Fprintf(w, `{"result": {"records": [%s], "_links": {"next": "/search?offset=%d"}, "total": 2}}`, page, offset+limit)
	}))
	t.Cleanup(server.Close)
	return server.URL + "/search", table.Options{Rows: "result.records"}
}

func TestAReplyOfCKANIsWholeIfItHasAllRecords(t *testing.T) {
	address, options := serveCKAN(t)
	for query, want := range map[string]string{"limit=100": "W-1 W-2", "limit=1": "names a next page", "limit=100&offset=1": "names a next page"} {
		if got := wellsOf(t, job.Origin{URL: address + "?" + query}, options); !strings.Contains(got, want) {
			t.Errorf("%s gives %s", query, got)
		}
	}
}

func TestAReplyIsMarkedAsADownload(t *testing.T) {
	address, _ := pagedAPI{first: "ROWS"}.serve(t)
	f := &Fetcher{Notes: io.Discard}
	in, err := f.Open(t.Context(), job.Origin{URL: address}, t.TempDir(), "", table.Resources{})
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	if !in.File.Downloaded {
		t.Error("it is taken for a file, so its size would not be checked")
	}
}
