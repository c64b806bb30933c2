package clientfile

import (
	"reflect"
	"strings"
	"testing"
)

const certificate = "-----BEGIN CERTIFICATE-----\nAAA=\n-----END CERTIFICATE-----\n"

func TestAFileIsReadAsItWasWritten(t *testing.T) {
	want := &File{URLs: []string{"https://a:1", "https://[::1]:2"}, APIKey: "se=cret", Authorities: []byte(certificate + certificate)}
	text := string(want.Bytes())
	for name, text := range map[string]string{
		"as written":        text,
		"edited on Windows": "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"),
		"a line at the end": strings.Replace(text, "url = https://[::1]:2\n", "", 1) + "url=https://[::1]:2",
		"of the most bytes": text + strings.Repeat("#", maxBytes-len(text)),
	} {
		if got, err := parse(text); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
}

func TestAWrongFileIsRefusedWithoutQuotingIt(t *testing.T) {
	const url = "url = https://a\n"
	for _, c := range []struct{ text, want string }{
		{"api-key = secret", "no url"},
		{url + "apikey = secret", "line 2 is neither"},
		{url + "secret", "line 2 is neither"},
		{"url = secret", "line 1 is neither"},
		{url + "api-key = secret\napi-key = secret", "line 3 has a second"},
		{url + certificate[:32], "cut off"},
		{url + strings.Repeat("#", maxBytes+1-len(url)), "larger"},
	} {
		if _, err := parse(c.text); err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%.60q: %v, want %q", c.text, err, c.want)
		}
	}
}

func TestOnlyTheFilesOwnAddressesAreListed(t *testing.T) {
	f := File{URLs: []string{"https://db1:18180"}}
	for url, want := range map[string]bool{
		"https://db1:18180": true, "https://db1:18180/": true,
		"http://db1:18180": false, "https://db1:1818": false, "https://db1:18180.example.com": false, "https://db1:18180@example.com": false, "": false,
	} {
		if f.Lists(url) != want {
			t.Errorf("%q is listed: %v", url, !want)
		}
	}
}
