package main

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
)

type command struct {
	words   []string // as typed, beginning with the program
	summary string   // from its parent's list of commands
}

func (c command) pageName() string { return strings.Join(c.words, "-") }

var (
	// sectionTitles maps the headings of cobra's help to those of a man page.
	sectionTitles = map[string]string{
		"Usage:": "SYNOPSIS", "Aliases:": "ALIASES", "Examples:": "EXAMPLES",
		"Available Commands:": "COMMANDS", "Flags:": "OPTIONS", "Global Flags:": "GLOBAL OPTIONS",
	}
	sectionOrder = []string{"SYNOPSIS", "DESCRIPTION", "ALIASES", "COMMANDS", "OPTIONS", "GLOBAL OPTIONS", "EXAMPLES"}

	flagLine    = regexp.MustCompile(`^ +(-.*?) {3,}(.*)$`)
	groupLine   = regexp.MustCompile(`^\S.*:$`) // the heading of a group of commands
	commandLine = regexp.MustCompile(`^ +(\S+) +(.*)$`)
)

// manPage turns the help of a command into roff, and returns the subcommands that it lists.
func (r *release) manPage(c command, help string) (page string, subcommands []command) {
	sections, title := map[string]string{}, "DESCRIPTION"
	for line := range strings.SplitSeq(help, "\n") {
		flag, listed := flagLine.FindStringSubmatch(line), commandLine.FindStringSubmatch(line)
		switch {
		case sectionTitles[line] != "":
			title = sectionTitles[line]
		case title != "DESCRIPTION" && groupLine.MatchString(line):
			title = "COMMANDS"
			sections[title] += ".SS " + roff(strings.TrimSuffix(line, ":")) + "\n"
		case strings.HasSuffix(line, "for more information about a command."):
		case line == "":
			sections[title] += ".PP\n"
		case title == "COMMANDS" && listed != nil:
			if listed[1] != "help" {
				subcommand := command{slices.Concat(c.words, listed[1:2]), listed[2]}
				subcommands = append(subcommands, subcommand)
				sections[title] += fmt.Sprintf(".TP\n.BR %s (1)\n%s\n", roff(subcommand.pageName()), roff(subcommand.summary))
			}
		case strings.HasSuffix(title, "OPTIONS") && flag != nil:
			sections[title] += fmt.Sprintf(".TP\n\\fB%s\\fR\n%s\n", roff(flag[1]), roff(flag[2]))
		case line[0] == ' ' || line[0] == '\t': // usage and examples keep their lines
			sections[title] += ".nf\n" + roff(strings.TrimPrefix(line, "  ")) + "\n.fi\n"
		default:
			sections[title] += roff(line) + "\n"
		}
	}

	firstLine, _, _ := strings.Cut(help, "\n")
	page = fmt.Sprintf(".TH %s 1 %s \"StemeDB %s\" \"StemeDB Manual\"\n.nh\n.ad l\n.SH NAME\n%s \\- %s\n",
		strings.ToUpper(c.pageName()), r.time.Format(time.DateOnly), r.version, c.pageName(), roff(cmp.Or(c.summary, firstLine)))
	for _, title := range sectionOrder {
		if body := sections[title]; body != "" {
			page += ".SH " + title + "\n" + body
		}
	}
	if len(c.words) > 1 {
		parent := command{words: c.words[:len(c.words)-1]}
		page += ".SH SEE ALSO\n.BR " + roff(parent.pageName()) + " (1)\n"
	}
	return page, subcommands
}

var roffEscapes = map[rune]string{'\\': `\e`, '-': `\-`, '\'': `\(aq`, '`': `\(ga`, '~': `\(ti`, '^': `\(ha`, '…': `\&...`}

// roff escapes a line so that it appears as written and can be pasted into a shell.
func roff(line string) string {
	var escaped strings.Builder
	if strings.HasPrefix(line, ".") {
		escaped.WriteString(`\&`)
	}
	for _, r := range line {
		if r > unicode.MaxASCII && roffEscapes[r] == "" {
			fmt.Fprintf(&escaped, `\[u%04X]`, r)
		} else {
			escaped.WriteString(cmp.Or(roffEscapes[r], string(r)))
		}
	}
	return escaped.String()
}
