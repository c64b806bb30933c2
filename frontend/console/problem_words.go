package console

import (
	"cmp"
	"errors"
	"regexp"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// This file words the API's problems, which are written for programmers, for somebody who has only a page.

const tryAgain = "try again in a moment, or on another node"

var (
	// programmersAdvice is a clause that names a parameter, a header or a route which no form has.
	programmersAdvice = regexp.MustCompile(`(^|; |, or )[^;,]*(consistency=|strict=|max_stale|min_index|Retry-After|/readyz)[^;,]*`)
	// command is one that some advice sets off for a terminal.
	command      = regexp.MustCompile("`((?:openssl|stemectl|stemedb) [^`]+)`")
	tooManyBytes = regexp.MustCompile(`^(\d+) bytes(?: in NFC)?, (?:more than|not 1 to) (\d+)$`)
)

// forPeople rewords a problem that has occurred at some time.
func forPeople(p v1.Problem, at time.Time) v1.Problem {
	if programmersAdvice.MatchString(p.Fix) {
		p.Fix = strings.TrimPrefix(strings.TrimLeft(programmersAdvice.ReplaceAllString(p.Fix, ""), ";, "), "or ")
		if p.Status >= 500 {
			p.Fix = cmp.Or(p.Fix, tryAgain)
		}
	}

	p.Fix = command.ReplaceAllString(p.Fix, "“$1”")

	if sizes := tooManyBytes.FindStringSubmatch(p.Detail); sizes != nil && sizes[1] != "0" {
		p.Detail, p.Fix = "this is too long: it takes "+sizes[1]+" bytes, and there is room for "+sizes[2], "shorten it"
	}

	if p.Code == v1.CodeNoLeader { // a live page goes on showing this when there is one again
		p.Detail, p.Fix = "this failed, because the cluster had no leader on "+moment(uint64(at.Unix())), "try again when it has one"
	}
	return p
}

// unreadableDate refuses a typed time. Its error must begin with the name of a parameter, which the form does not show.
func unreadableDate(err error) error {
	return badRequest("The date cannot be read (%v).", errors.Unwrap(err))
}
