package fetch

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
)

var (
	variable      = regexp.MustCompile(`\$\{(\w+)\}`)
	shellVariable = regexp.MustCompile(`\$\{?(\w+)`)
	secretName    = regexp.MustCompile(`(?i)pass|_pwd|secret|token|key$|credential`)
	// password finds one within a URL or a connection string.
	password = regexp.MustCompile(`(?i)://[^/:@]*:([^@]+)@|(?:password|pwd|token|key|secret|sig\w*)=([^&;\s]+)`)
	// harmless variables are left in messages, which would be hard to read without them.
	harmless = []string{"HOME", "PWD", "OLDPWD", "SHELL", "TMPDIR", "USER", "LOGNAME", "_"}
)

// minSecret is the length from which the value of any variable could be a secret.
const minSecret = 8

// expand replaces each ${NAME}. encoded, if set, says at which positions the value is percent-encoded.
func (f *Fetcher) expand(written string, encoded func(at int) bool) (string, error) {
	f.noteVariables(written)
	var text strings.Builder
	done := 0
	for _, at := range variable.FindAllStringSubmatchIndex(written, -1) {
		name := written[at[2]:at[3]]
		value := strings.TrimRight(os.Getenv(name), "\r\n")
		if value == "" {
			return "", fmt.Errorf("the environment variable %s is empty or not set: export it first", name)
		}
		if encoded != nil && encoded(at[0]) {
			value = percentEncoded(value)
		}
		text.WriteString(written[done:at[0]] + value)
		done = at[1]
	}
	return text.String() + written[done:], nil
}

func percentEncoded(value string) string {
	return strings.ReplaceAll(url.QueryEscape(value), "+", "%20")
}

func (f *Fetcher) noteVariables(written string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, match := range shellVariable.FindAllStringSubmatch(written, -1) {
		f.used = append(f.used, match[1])
	}
}

// secrets returns the texts to hide, each with the name of its variable. They are those of the variables
// that sources name. A command can read all others too.
func (f *Fetcher) secrets(ofCommand bool) map[string]string {
	f.mu.Lock()
	defer f.mu.Unlock()
	names := map[string]string{}
	for _, entry := range os.Environ() {
		name, value, _ := strings.Cut(entry, "=")
		value = strings.TrimSpace(value)
		// A short value, such as that of ${PAGE}, would take digits out of every message.
		secret := secretName.MatchString(name) && len(value) > 1
		named := slices.Contains(f.used, name) && (secret || len(value) >= minSecret/2)
		if slices.Contains(harmless, name) || !named && (!ofCommand || !secret && len(value) < minSecret) {
			continue
		}
		forms := []string{value}
		for _, match := range password.FindAllStringSubmatch(value, -1) {
			decoded, _ := url.PathUnescape(match[1] + match[2])
			forms = append(forms, match[1]+match[2], cmp.Or(decoded, value))
		}
		for _, form := range forms {
			names[form], names[percentEncoded(form)], names[url.QueryEscape(form)] = name, name, name
		}
	}
	return names
}

// hide writes ${NAME} in the place of each secret, also where table.Quote has cut it short.
func hide(text string, secrets map[string]string) string {
	const longestQuote = 60
	var pairs []string
	for _, secret := range slices.SortedFunc(maps.Keys(secrets), func(a, b string) int { return cmp.Or(len(b)-len(a), cmp.Compare(a, b)) }) {
		name := "${" + secrets[secret] + "}"
		pairs = append(pairs, secret, name)
		for n := min(len(secret)-1, longestQuote); n >= minSecret/2; n-- {
			pairs = append(pairs, secret[:n]+`"…`, name+`"…`)
		}
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

// Hide takes the secrets of the fetched sources out of an error. One about a table may quote
// what a server has said in its place.
func (f *Fetcher) Hide(err error) error {
	if err == nil {
		return nil
	}
	return &hiddenError{hide(err.Error(), f.secrets(false)), err}
}

type hiddenError struct {
	text  string
	cause error
}

func (e *hiddenError) Error() string { return e.text }
func (e *hiddenError) Unwrap() error { return e.cause }
