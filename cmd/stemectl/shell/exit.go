package shell

import (
	"errors"
	"fmt"
	"net/http"
	"syscall"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/internal/process/cli"
)

// The exit codes, documented in docs/reference/cli.md.
const (
	ExitOK          = 0
	ExitError       = 1 // anything without a code of its own
	ExitUsage       = 2 // the command line is wrong
	ExitNotFound    = 3 // there is no such claim
	ExitRefused     = 4 // the server refused the request (4xx)
	ExitUnavailable = 5 // no node could answer: no connection, no leader, outcome unknown
	ExitPartial     = 6 // an import went through, but some rows were refused
	ExitUnhealthy   = 7 // doctor found something that fails
	ExitQuarantined = 8 // an import went through, but some claims wait for a review
)

// UsageError marks a fault of the command line.
type usageError struct{ err error }

func (e *usageError) Error() string { return e.err.Error() }
func (e *usageError) Unwrap() error { return e.err }

// Usage marks an error as a fault of the command line, which has its own exit code.
func Usage(err error) error { return &usageError{err} }

// ErrPartial means that some rows of an import, or records of a restore, were refused.
var ErrPartial = errors.New("some of it was refused")

// ErrNoClaim means that a command found no claim to act on.
var ErrNoClaim = errors.New("there is no such claim of yours")

// errQuarantined means that some claims of an import are left out of answers until they are reviewed.
var errQuarantined = errors.New("some claims were quarantined")

// toldError is a known error in other words.
type toldError struct {
	error
	sentence string
}

func (e toldError) Error() string { return e.sentence }
func (e toldError) Unwrap() error { return e.error }

// ImportEnding is the error with which an import ends that has gone through, or nil. A person gets sentences.
func (a *App) ImportEnding(cmd *cobra.Command, refused, quarantined int) error {
	var errs []error
	if refused > 0 && a.ForPeople(cmd) { // whose summary has the count
		errs = append(errs, toldError{ErrPartial, "a part of the input was refused"})
	} else if refused > 0 {
		errs = append(errs, fmt.Errorf("%w: %d", ErrPartial, refused))
	}
	if quarantined > 0 && a.ForPeople(cmd) {
		errs = append(errs, toldError{errQuarantined, "answers leave out the claims in quarantine until they are approved; to list them, run: stemectl claim quarantine list" + a.Where()})
	} else if quarantined > 0 {
		errs = append(errs, fmt.Errorf("%w: %d; answers leave them out until they are approved: see stemectl claim quarantine list", errQuarantined, quarantined))
	}
	return errors.Join(errs...)
}

// NotStarted explains an import that did not start because of a quota.
func NotStarted(err error) error {
	return fmt.Errorf("%w\nnone of these claims was stored; with --ignore-quota the import stores as much as the quota allows", err)
}

// WithAdvice adds what to do if nothing listens at the address of a node.
func WithAdvice(err error) error {
	if errors.Is(err, client.ErrUnreachable) && errors.Is(err, syscall.ECONNREFUSED) {
		return fmt.Errorf("%w\nno node listens there: start one with \"stemedb serve\", or give its address with --url or STEMEDB_URL, or a folder with --data-dir", err)
	}
	if refusal, ok := errors.AsType[*client.Error](err); ok && refusal.Code == v1.CodeAPIKeyMissing {
		return fmt.Errorf("%w\nset STEMEDB_API_KEY to the secret of your API key, or give it with --api-key; "+
			"an installed package has its first key in /etc/stemedb/root.key", err)
	}
	return err
}

func ExitCode(err error) int {
	var usage *usageError
	var refusal *client.Error
	switch {
	case err == nil:
		return ExitOK
	case errors.As(err, &usage), errors.As(err, new(cli.UsageError)):
		return ExitUsage
	case errors.Is(err, errQuarantined): // first, because scripts may put up with refused rows
		return ExitQuarantined
	case errors.Is(err, importer.ErrQuota):
		return ExitRefused
	case errors.Is(err, ErrPartial):
		return ExitPartial
	case errors.Is(err, importer.ErrNoImport), errors.Is(err, ErrNoClaim):
		return ExitNotFound
	case errors.Is(err, ErrUnhealthy):
		return ExitUnhealthy
	case errors.As(err, &refusal):
		switch {
		case refusal.Status == http.StatusNotFound:
			return ExitNotFound
		case refusal.Status/100 == 4:
			return ExitRefused
		default:
			return ExitUnavailable
		}
	case errors.Is(err, client.ErrUnreachable):
		return ExitUnavailable
	default:
		return ExitError
	}
}

// ErrUnhealthy means that doctor found something that fails.
var ErrUnhealthy = errors.New("something is wrong: see the findings that fail")
