package main

import (
	"errors"
	"fmt"
	"net/http"
	"syscall"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer"
	"github.com/stemedb/stemedb/internal/cli"
)

// The exit codes, documented in docs/reference/cli.md.
const (
	exitOK          = 0
	exitError       = 1 // anything without a code of its own
	exitUsage       = 2 // the command line is wrong
	exitNotFound    = 3 // there is no such claim
	exitRefused     = 4 // the server refused the request (4xx)
	exitUnavailable = 5 // no node could answer: no connection, no leader, outcome unknown
	exitPartial     = 6 // an import went through, but some rows were refused
	exitUnhealthy   = 7 // doctor found something that fails
	exitQuarantined = 8 // an import went through, but some claims wait for a review
)

// usageError marks a fault of the command line.
type usageError struct{ err error }

func (e *usageError) Error() string { return e.err.Error() }
func (e *usageError) Unwrap() error { return e.err }

// errPartial means that some rows of an import, or records of a restore, were refused.
var errPartial = errors.New("some of it was refused")

// errQuarantined means that some claims of an import are left out of answers until they are reviewed.
var errQuarantined = errors.New("some claims were quarantined")

// importEnding is the error with which an import ends that has gone through, or nil.
func importEnding(refused, quarantined int) error {
	var errs []error
	if refused > 0 {
		errs = append(errs, fmt.Errorf("%w: %d", errPartial, refused))
	}
	if quarantined > 0 {
		errs = append(errs, fmt.Errorf("%w: %d; answers leave them out until they are approved: see stemectl quarantine list", errQuarantined, quarantined))
	}
	return errors.Join(errs...)
}

// notStarted explains an import that did not start because of a quota.
func notStarted(err error) error {
	return fmt.Errorf("%w\nnone of these claims was stored; with --ignore-quota the import stores as much as the quota allows", err)
}

// withAdvice adds what to do if nothing listens at the address of a node.
func withAdvice(err error) error {
	if errors.Is(err, client.ErrUnreachable) && errors.Is(err, syscall.ECONNREFUSED) {
		return fmt.Errorf("%w\nno node listens there: start one with \"stemedb serve\", or give its address with --url or STEMEDB_URL", err)
	}
	return err
}

func exitCode(err error) int {
	var usage *usageError
	var refusal *client.Error
	switch {
	case err == nil:
		return exitOK
	case errors.As(err, &usage), errors.As(err, new(cli.UsageError)):
		return exitUsage
	case errors.Is(err, errQuarantined): // first, because scripts may put up with refused rows
		return exitQuarantined
	case errors.Is(err, importer.ErrQuota):
		return exitRefused
	case errors.Is(err, errPartial):
		return exitPartial
	case errors.Is(err, importer.ErrNoImport):
		return exitNotFound
	case errors.Is(err, errUnhealthy):
		return exitUnhealthy
	case errors.As(err, &refusal):
		switch {
		case refusal.Status == http.StatusNotFound:
			return exitNotFound
		case refusal.Status/100 == 4:
			return exitRefused
		default:
			return exitUnavailable
		}
	case errors.Is(err, client.ErrUnreachable):
		return exitUnavailable
	default:
		return exitError
	}
}
