package fetch

import (
	"strings"

	"github.com/stemedb/stemedb/importer/job"
)

// followLink are the lines of the loop that make an address of a link. Whatever the link is, that address has the
// scheme, the host and the port of the first one.
var followLink = []string{
	`  server=$(echo "$base" | cut -d/ -f1-3)`,
	`  case $next in`,
	`    "" | "$server"/* | "$server"\?*) url=$next ;;`,
	`    //* | [Hh][Tt][Tt][Pp]:* | [Hh][Tt][Tt][Pp][Ss]:*) echo "the next page is not on $server" >&2; exit 1 ;;`,
	`    /*) url=$server$next ;;`,
	`    \?*) url=$base$next ;;`,
	`    *) path=${base#"$server"}; url=$server${path%/*}/$next ;;`,
	`  esac`,
}

// remedy shows a command that prints all pages, one after the other. name is the URL without its user and query.
//
// The user adds credentials to that command, so it must not take them to any other server than that of name.
func (next *nextPage) remedy(name string, from job.Origin) string {
	// Without -g, curl takes the brackets in page[number]=2 for a range.
	curl := "curl -gfsSL"
	if len(from.Headers) > 0 { // curl would pass most headers on to wherever a redirect leads
		curl += " --max-redirs 0"
	}
	lines := []string{
		`base="` + escapeForShell.Replace(name) + `"`,
		`query=""`,
		`url=$base${query:+?$query} pages=0`,
		`while [ -n "$url" ]; do`,
	}
	if next.sed != "" {
		lines = append(lines, `  { next=$(`+curl+` -D - -o /dev/fd/3 "$url" | sed -nE '`+next.sed+`'); } 3>&1; echo`)
	} else {
		lines = append(lines,
			`  page=$(`+curl+` "$url"); printf '%s\n' "$page"; export pages=$((pages + 1))`,
			`  [ "$page" != "${before-}" ]; before=$page  # fails if the same page comes again`,
			`  next=$(printf '%s' "$page" | jq -r '`+next.jq+`')`)
	}
	var checks []string
	if next.parameter != "" {
		lines = append(lines, `  url=${next:+$base?${query:+$query&}`+next.parameter+`=$next}`)
		checks = append(checks, "check that the server calls its parameter "+next.parameter)
	} else {
		lines = append(lines, followLink...)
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
