package fetch

import (
	"strings"

	"github.com/stemedb/stemedb/frontend/importer/job"
)

// remedy shows a command that prints all pages, one after the other. name is the URL without its user and query.
func (next *nextPage) remedy(name string, from job.Origin) string {
	lines := []string{
		`base="` + escapeForShell.Replace(name) + `"`,
		`query=""`,
		`url=$base${query:+?$query} pages=0`,
		`while [ -n "$url" ]; do`,
	}
	// Without -g, curl takes the brackets in page[number]=2 for a range.
	if next.sed != "" {
		lines = append(lines, `  { next=$(curl -gfsSL -D - -o /dev/fd/3 "$url" | sed -nE '`+next.sed+`'); } 3>&1; echo`)
	} else {
		lines = append(lines,
			`  page=$(curl -gfsSL "$url"); printf '%s\n' "$page"; export pages=$((pages + 1))`,
			`  [ "$page" != "${before-}" ]; before=$page  # fails if the same page comes again`,
			`  next=$(printf '%s' "$page" | jq -r '`+next.jq+`')`)
	}
	var checks []string
	if next.parameter != "" {
		lines = append(lines, `  url=${next:+$base?${query:+$query&}`+next.parameter+`=$next}`)
		checks = append(checks, "check that the server calls its parameter "+next.parameter)
	} else {
		// Whatever the server sends, curl gets an HTTP address, and never an option or a local file.
		lines = append(lines,
			`  case $next in`,
			`    "" | http://* | https://*) url=$next ;;`,
			`    /*) url=${base%"/${base#*://*/}"}$next ;;`,
			`    \?*) url=$base$next ;;`,
			`    *) url=${base%/*}/$next ;;`,
			`  esac`)
	}
	if strings.Contains(from.URL, "?") {
		checks = append(checks, "copy the URL's query into its second line")
	}
	if userInfo.MatchString(from.URL) || len(from.Headers) > 0 {
		checks = append(checks, "give curl your credentials")
	}
	advice := "In a job, give the source a command that prints all pages"
	if len(checks) > 0 {
		advice += " (" + strings.Join(checks, ", and ") + ")"
	}
	return advice + ":\n  command: |\n    " + strings.Join(append(lines, "done"), "\n    ")
}

// escapeForShell makes a text fit between double quotes. Only ${NAME} keeps its meaning there, as it does in a URL.
var escapeForShell = strings.NewReplacer("${", "${", "$", `\$`, `"`, `\"`, "`", "\\`", `\`, `\\`)
