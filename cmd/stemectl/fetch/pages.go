package fetch

import (
	"context"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/importer/job"
	"github.com/stemedb/stemedb/importer/table"
)

// nextPage is how a reply names its next page. It has none of the reply's values, which may repeat a secret.
type nextPage struct {
	// where is the header or the key, for people.
	where string
	// One of these prints the next page's address, or nothing: sed from the headers, or jq from the body.
	sed, jq string
	// parameter, if set, says that they print only a value for this parameter, whose name is a guess.
	parameter string
}

// These names are in lower case, without anything but letters. Do not add to them: no list can be complete, so
// other first pages are recognised by their size (table.Table.PageSize).
var (
	// envelopeKeys lead to what a server says about its pages. The keys within rows are not looked at.
	envelopeKeys = strings.Fields(`meta metadata link links paging pagination page pages pageinfo info cursor cursors
		responsemetadata next nextpage d data result response properties`)
	// nextKeys have the address, the number or the token of the next page.
	nextKeys = regexp.MustCompile(`^((odata)?next(page|records)?(url|uri|link|href|token|cursor|offset|key|number)?|hydranext|continuationtoken)$`)
	// linkKeys and tokenKeys are those within an object that stands for the next page.
	linkKeys  = strings.Fields("rel relation href url uri")
	tokenKeys = strings.Fields("after cursor offset page token")
	// moreKeys are true if there is a next page.
	moreKeys = strings.Fields("hasmore hasmorepages hasnext hasnextpage more moreresults exceededtransferlimit")
	// isLastKeys are false if there is a next page.
	isLastKeys = strings.Fields("last islast lastpage islastpage")
	// pageKeys have the number of this page, and lastPageKeys that of the last.
	pageKeys     = strings.Fields("page currentpage pagenumber")
	lastPageKeys = strings.Fields("pages totalpages lastpage pagecount numpages")
	// totalKeys may have the number of rows on all pages, offsetKeys that on earlier pages, and sizeKeys that on a full page.
	totalKeys  = strings.Fields("total count totalcount totalresults totalitems totalelements totalrecords totalrows totalentries")
	offsetKeys = strings.Fields("offset skip startat")
	sizeKeys   = strings.Fields("limit perpage pagesize maxresults itemsperpage")
	// recordKeys are those of CKAN's list of rows and of the number of all rows.
	recordKeys = strings.Fields("records total")
)

var (
	notLetters = regexp.MustCompile(`[^a-z]+`)
	nextPrefix = regexp.MustCompile(`(?i)^_*next[_-]?`)
	// linkAddress and linkRelation match parts of a Link header.
	linkAddress  = regexp.MustCompile(`<[^>]*>`)
	linkRelation = regexp.MustCompile(`(?i);\s*rel\s*=\s*(?:"([^"]*)"|([^\s;,]+))`)
	// plainKey matches the keys that may stand in a command.
	plainKey = regexp.MustCompile(`^[\w@.:$-]{1,40}$`)
)

func folded(key string) string { return notLetters.ReplaceAllString(strings.ToLower(key), "") }

// markIfPaged marks a download as partial if its headers or its JSON name a next page.
func markIfPaged(ctx context.Context, file *table.File, in stream, from job.Origin) error {
	next := nextInHeader(in.header)
	if next == nil {
		values, rows, err := file.Envelope(ctx, mayBeAboutPages)
		if err != nil {
			return err
		}
		next = nextInEnvelope(values, rows)
	}
	if next != nil {
		file.Partial = &table.Partial{
			Reason: "the reply names a next page in " + next.where + ", so it has only a part of the table",
			Remedy: next.remedy(in.name, from),
		}
	}
	return nil
}

func nextInHeader(header http.Header) *nextPage {
	links := linkAddress.ReplaceAllString(strings.Join(header.Values("Link"), ","), "")
	for _, relation := range linkRelation.FindAllStringSubmatch(links, -1) {
		if slices.Contains(strings.Fields(strings.ToLower(relation[1]+relation[2])), "next") {
			return &nextPage{where: "its Link header", sed: `s/^link:.*<([^>]*)>[^<]*rel *= *"?([^",]* )?next.*/\1/Ip`}
		}
	}
	if header.Get("X-Next-Page") != "" {
		return &nextPage{where: "its X-Next-Page header", sed: `s/^x-next-page: *([0-9]+).*/\1/Ip`, parameter: "page"}
	}
	return nil
}

// envelope is what a JSON reply has beside its rows.
type envelope []table.EnvelopeValue

// nextInEnvelope prefers an address, which needs no guess about parameters.
func nextInEnvelope(values envelope, rows int) *nextPage {
	var found []*nextPage
	for _, v := range values {
		if next := values.nextAt(v); next != nil {
			found = append(found, next)
		}
	}
	if i := slices.IndexFunc(found, func(next *nextPage) bool { return next.parameter == "" }); i >= 0 {
		return values.untilRecordsEnd(found[i])
	}
	// Some servers send a token with the last page too, and say beside it that there is no more.
	if slices.ContainsFunc(values, saysNoMore) {
		return nil
	}
	if len(found) == 0 {
		return values.nextByTotal(rows)
	}
	if i := slices.IndexFunc(found, func(next *nextPage) bool { return next.parameter != "page" }); i >= 0 {
		return found[i]
	}
	return found[0]
}

// untilRecordsEnd is for CKAN, the usual portal for open data, which names a next page even behind the last row.
// It returns nil if the reply has all records, and otherwise makes the command end at the first empty page.
func (values envelope) untilRecordsEnd(next *nextPage) *nextPage {
	records, hasRecords := values.at("result", "records")
	total, hasTotal := values.at("result", "total")
	if !hasRecords || !hasTotal || !records.IsList {
		return next
	}
	if total.Text == strconv.Itoa(records.Length) {
		return nil
	}
	next.jq = "select(.result.records != []) | " + next.jq
	return next
}

func (values envelope) at(path ...string) (table.EnvelopeValue, bool) {
	for _, v := range values {
		if slices.Equal(v.Path, path) {
			return v, true
		}
	}
	return table.EnvelopeValue{}, false
}

// mayBeAboutPages reports whether the last step of a path is worth taking. Of lists, only those of links
// are, since any other may hold the rows.
func mayBeAboutPages(path []string) bool {
	last := len(path) - 1
	if _, err := strconv.Atoi(path[last]); err == nil {
		return last > 0 && strings.Contains(strings.ToLower(path[last-1]), "link")
	}
	key := folded(path[last])
	isAmong := func(keys []string) bool { return slices.Contains(keys, key) }
	lists := [][]string{envelopeKeys, linkKeys, tokenKeys, moreKeys, isLastKeys, pageKeys, lastPageKeys, totalKeys, offsetKeys, sizeKeys, recordKeys}
	known := nextKeys.MatchString(key) || key == "number" || slices.ContainsFunc(lists, isAmong)
	return known && plainKey.MatchString(path[last])
}

func saysNoMore(v table.EnvelopeValue) bool {
	keys := isLastKeys
	if v.Text == "false" {
		keys = moreKeys
	}
	return v.Kind == table.BooleanCell && slices.Contains(keys, keyOf(v))
}

func keyOf(v table.EnvelopeValue) string { return folded(v.Path[len(v.Path)-1]) }

// nextAt returns nil unless a value says that there is a next page.
func (values envelope) nextAt(v table.EnvelopeValue) *nextPage {
	key, parents, path := keyOf(v), v.Path[:len(v.Path)-1], jqPath(v.Path)
	next := &nextPage{where: table.Quote(strings.Join(v.Path, "."))}
	withinNext := len(parents) > 0 && nextKeys.MatchString(folded(parents[len(parents)-1]))
	isAddress := job.IsURL(v.Text) || strings.HasPrefix(v.Text, "/") || strings.HasPrefix(v.Text, "?")
	switch {
	case v.Kind == table.BooleanCell && v.Text == "false" && slices.Contains(isLastKeys, key):
		next.jq, next.parameter = "select("+path+" == false) | "+values.followingPage(), "page"
	case slices.Contains([]string{"", "false", "0", "-1"}, v.Text):
		return nil
	case (key == "rel" || key == "relation") && v.Text == "next" && len(parents) > 1:
		next.jq = jqPath(parents[:len(parents)-1]) + `[]? | select((.rel // .relation) == "next") | .href // .url`
	case v.Kind == table.BooleanCell && (slices.Contains(moreKeys, key) || nextKeys.MatchString(key)):
		next.jq, next.parameter = "select("+path+") | "+values.followingPage(), "page"
	case isAddress && (nextKeys.MatchString(key) || withinNext):
		next.jq = path + " // empty"
	case nextKeys.MatchString(key) || withinNext && slices.Contains(tokenKeys, key):
		next.jq, next.parameter = path+" // empty | @uri", parameterFor(v)
	case slices.Contains(lastPageKeys, key):
		page := values.pageBefore(v)
		if page == nil {
			return nil
		}
		next.jq, next.parameter = fmt.Sprintf("select((env.pages | tonumber) < (%s | tonumber)) | (%s | tonumber) + 1", path, jqPath(page)), "page"
	default:
		return nil
	}
	return next
}

// pageBefore returns the path to the number of this page, if that stands beside the number of the last page and is lower.
func (values envelope) pageBefore(last table.EnvelopeValue) []string {
	pages, _ := strconv.Atoi(last.Text) // no page comes before what is no number
	for _, v := range values {
		page, err := strconv.Atoi(v.Text)
		beside := slices.Equal(v.Path[:len(v.Path)-1], last.Path[:len(last.Path)-1])
		if err == nil && beside && values.isPageNumber(v) && max(page, 1) < pages {
			return v.Path
		}
	}
	return nil
}

// isPageNumber reports whether a value is the number of this page. A mere "number" is one only beside "totalPages".
func (values envelope) isPageNumber(v table.EnvelopeValue) bool {
	if keyOf(v) == "number" {
		_, paged := values.integer("totalpages")
		return paged != nil
	}
	return slices.Contains(pageKeys, keyOf(v))
}

// followingPage is the jq expression for the number of the next page. Some servers count from 0.
func (values envelope) followingPage() string {
	if slices.ContainsFunc(values, func(v table.EnvelopeValue) bool { return v.Text == "0" && values.isPageNumber(v) }) {
		return "env.pages | tonumber"
	}
	return "env.pages | tonumber + 1"
}

// integer returns the highest whole number under any of some keys, with its path. That is nil if there is none.
func (values envelope) integer(keys ...string) (highest int, path []string) {
	for _, v := range values {
		n, err := strconv.Atoi(v.Text)
		if err == nil && slices.Contains(keys, keyOf(v)) && (path == nil || n > highest) {
			highest, path = n, v.Path
		}
	}
	return highest, path
}

// nextByTotal returns nil unless the reply counts more rows than it has up to its end. A total may also be a sum,
// so it only counts beside an offset, a page's number or a page's size, and where no number of pages says otherwise.
func (values envelope) nextByTotal(rows int) *nextPage {
	total, totalPath := values.integer(totalKeys...)
	earlier, offsetPath := values.integer(offsetKeys...)
	size, sizePath := values.integer(sizeKeys...)
	page, pagePath := values.integer(pageKeys...)
	pages, pagesPath := values.integer(lastPageKeys...)
	if offsetPath == nil && page > 1 {
		earlier = (page - 1) * max(size, rows)
	}
	paged := offsetPath != nil || sizePath != nil || pagePath != nil || pages > 1
	isLast := pagesPath != nil && pages <= max(page, 1)
	if totalPath == nil || !paged || isLast || earlier+rows >= total {
		return nil
	}
	next := &nextPage{where: table.Quote(strings.Join(totalPath, ".")), parameter: "page"}
	seen := fmt.Sprintf("(env.pages | tonumber) * %d", max(rows, 1))
	following := values.followingPage()
	if offsetPath != nil {
		next.parameter, following = offsetPath[len(offsetPath)-1], seen
	}
	next.jq = fmt.Sprintf("select(%s < (%s | tonumber)) | %s", seen, jqPath(totalPath), following)
	return next
}

// parameterFor guesses the parameter that takes a value: pageToken for that of nextPageToken.
func parameterFor(v table.EnvelopeValue) string {
	name := nextPrefix.ReplaceAllString(v.Path[len(v.Path)-1], "")
	switch {
	case name != "" && !strings.Contains(name, "$"):
		return strings.ToLower(name[:1]) + name[1:]
	case v.Kind == table.NumberCell:
		return "page"
	}
	return "cursor"
}

func jqPath(path []string) string {
	text := "."
	for _, key := range path {
		if _, err := strconv.Atoi(key); err != nil {
			key = strconv.Quote(key)
		}
		text += "[" + key + "]"
	}
	return text
}
