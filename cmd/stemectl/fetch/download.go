package fetch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"strings"
	"time"

	"github.com/stemedb/stemedb/importer/job"
	"github.com/stemedb/stemedb/internal/net/dial"
	"github.com/stemedb/stemedb/internal/version"
)

const (
	maxRedirects = 10
	// deadConnectionAfter leaves a busy server the time to answer a ping.
	deadConnectionAfter = time.Minute
)

// defaultTransport holds the pool of connections.
var defaultTransport http.RoundTripper = dial.PingingTransport(deadConnectionAfter)

var (
	// userInfo has the user and the password of a URL as its second group.
	userInfo = regexp.MustCompile(`^(\w+://)([^/?]*@)`)
	query    = regexp.MustCompile(`(?s)[?#].*`)
)

func (f *Fetcher) download(ctx context.Context, from job.Origin, deadline time.Time) (in stream, _ error) {
	in.name = query.ReplaceAllString(userInfo.ReplaceAllString(from.URL, "$1"), "")
	request, err := f.request(ctx, from)
	if err != nil {
		return in, err
	}
	client := http.Client{Transport: cmp.Or(f.transport, defaultTransport), CheckRedirect: func(next *http.Request, earlier []*http.Request) error {
		next.Header.Del("Referer") // which would have the query
		if next.URL.Scheme != request.URL.Scheme || next.URL.Host != request.URL.Host {
			for name := range from.Headers {
				next.Header.Del(name)
			}
		}
		switch {
		case len(earlier) > maxRedirects:
			return fmt.Errorf("the server redirects more than %d times", maxRedirects)
		case next.URL.Scheme != "https" && earlier[len(earlier)-1].URL.Scheme == "https":
			return errors.New("the server redirects to a URL without encryption: name that URL itself if you trust it")
		}
		return nil
	}}
	response, err := f.send(&client, request, in.name, deadline)
	if failure, ok := errors.AsType[*url.Error](err); ok { // its own words have the URL
		err = failure.Err
	}
	if err != nil {
		return in, err
	}
	if code := response.StatusCode; code != http.StatusOK {
		_ = response.Body.Close() // it is not shown, since it may repeat the request
		return in, fmt.Errorf("the server answers %d %s: check the URL and its credentials, or try again later", code, http.StatusText(code))
	}
	if response.ContentLength < 0 && response.ProtoMajor == 1 && response.TransferEncoding == nil && !response.Uncompressed {
		fmt.Fprintf(f.Notes, "warning: %s comes without its length, so a download that breaks off may look complete\n", in.name)
	}
	in.ReadCloser, in.header, in.file = response.Body, response.Header, path.Base(request.URL.Path)
	if path.Ext(in.file) == "" {
		in.file = path.Base(response.Request.URL.Path)
	}
	if strings.Contains(response.Header.Get("Content-Type"), "yaml") && path.Ext(in.file) == "" {
		in.file += ".yaml"
	}
	return in, nil
}

func (f *Fetcher) request(ctx context.Context, from job.Origin) (*http.Request, error) {
	address, err := f.expand(from.URL, func(at int) bool {
		return at < len(userInfo.FindString(from.URL)) || strings.HasSuffix(from.URL[:at], "=")
	})
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil || !job.IsURL(address) { // err would quote it
		return nil, errors.New("this is no valid URL that begins with http:// or https://")
	}
	request.Header.Set("User-Agent", "stemectl/"+version.Number())
	for name, written := range from.Headers {
		value, err := f.expand(written, nil)
		if err != nil {
			return nil, err
		}
		request.Header.Set(name, value)
	}
	return request, nil
}
