package expiry

import (
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

const (
	// MinSeconds and MaxSeconds bound the time for which replaced claims are kept.
	MinSeconds = 10
	MaxSeconds = 36525 * 24 * 60 * 60
	// MaxPrefixes bounds the prefixes of subjects in a setting.
	MaxPrefixes = 32
)

// NewSetting checks what an administrator has asked for at a time. Each of the subjects is a prefix with a * at its
// end. The prefixes of the setting are sorted, and none begins with another. The error is an *assertion.Error.
func NewSetting(seconds uint64, subjects []string, now uint64) (*assertion.Expiry, error) {
	switch {
	case seconds == 0 && len(subjects) > 0:
		return nil, invalid("subjects", "expiry can only be turned off for all subjects", "leave them out, or set expiry for those that are to keep it")
	case seconds != 0 && seconds < MinSeconds, seconds > MaxSeconds:
		return nil, invalid("seconds", fmt.Sprintf("%d seconds are not between %d seconds and 100 years", seconds, MinSeconds), "give how long replaced claims are to be kept")
	case len(subjects) > MaxPrefixes:
		return nil, invalid("subjects", fmt.Sprintf("%d prefixes are more than %d", len(subjects), MaxPrefixes), "give shorter prefixes that cover several")
	}

	var prefixes []string
	for i, subject := range subjects {
		prefix, err := readPrefix(fmt.Sprintf("subjects[%d]", i), subject)
		if err != nil {
			return nil, err
		}
		prefixes = append(prefixes, prefix)
	}
	slices.Sort(prefixes)

	setting := &assertion.Expiry{Seconds: seconds, Horizon: now - min(now, seconds)}
	if slices.Contains(prefixes, "") {
		return setting, nil
	}
	for _, prefix := range prefixes {
		if n := len(setting.Prefixes); n == 0 || !strings.HasPrefix(prefix, setting.Prefixes[n-1]) {
			setting.Prefixes = append(setting.Prefixes, prefix)
		}
	}
	return setting, nil
}

// readPrefix returns what stands before the *, in the form that subjects are stored in.
func readPrefix(field, subject string) (string, error) {
	prefix, starred := strings.CutSuffix(subject, "*")
	if !starred {
		return "", invalid(field, fmt.Sprintf("%.80q is no prefix", subject), "end it with a *, as in device/*")
	}
	if prefix == "" {
		return "", nil
	}

	probe := assertion.Label{Subject: prefix, Predicate: "p", Object: assertion.Boolean(true)}
	if probe.Normalize() != nil || probe.Validate() != nil {
		return "", invalid(field, fmt.Sprintf("no subject can begin with %.80q", prefix), "give the beginning of a subject, as in device/*")
	}
	return probe.Subject, nil
}

func invalid(field, detail, fix string) error {
	return &assertion.Error{Code: assertion.CodeInvalidField, Field: field, Detail: detail, Fix: fix}
}
