package assertion

import (
	"fmt"
	"slices"
	"strings"
)

// MaxKeySources bounds APIKey.Sources.
const MaxKeySources = 100

// keyLimitsFormat is the cluster version from which on an API key may have Sources or a MaxClass.
const keyLimitsFormat uint16 = 9

// WriteOnlyFormat is the cluster version from which on an API key may be WriteOnly.
const WriteOnlyFormat uint16 = 11

// sourcePrefixFormat is the cluster version from which on an API key may have SourcePrefixes.
const sourcePrefixFormat uint16 = 11

// SetSources gives the key a new list, or none. In a new list, a name that ends in * is a prefix.
func (k *APIKey) SetSources(names *[]string) {
	k.Sources = names
	k.SourcePrefixes = slices.ContainsFunc(k.ListedSources(), func(name string) bool { return strings.HasSuffix(name, "*") })
}

func (k *APIKey) isPrefix(listed string) bool {
	return k.SourcePrefixes && strings.HasSuffix(listed, "*")
}

// HasPrefixOf reports whether the name of a source begins with a prefix on the key's list.
func (k *APIKey) HasPrefixOf(name string) bool {
	return slices.ContainsFunc(k.ListedSources(), func(listed string) bool {
		return k.isPrefix(listed) && strings.HasPrefix(name, strings.TrimSuffix(listed, "*"))
	})
}

// Limited reports whether the key has Sources or a MaxClass. The key may be nil.
func (k *APIKey) Limited() bool { return k != nil && (k.Sources != nil || k.MaxClass != nil) }

func (k *APIKey) hasLimitsElement() bool { return k.Limited() || k.WriteOnly }

// ListedSources returns the Sources of the key, or nil if it has none.
func (k *APIKey) ListedSources() []string {
	if k.Sources == nil {
		return nil
	}
	return *k.Sources
}

func (k *APIKey) validateLimits() error {
	refuse := func(field, detail, fix string) error {
		return &Error{Code: CodeAPIKeyInvalid, Field: field, Detail: detail, Fix: fix}
	}

	names := k.ListedSources()
	switch {
	case k.Limited() && k.Role != RoleWrite && k.Role != RoleWriteAndReviewer:
		return refuse("role", "only a key with the role write can be limited to sources or a class, and this one has the role "+k.Role.String(),
			"use the role write, or leave out or clear sources and max_class")
	case k.WriteOnly && k.Role != RoleWrite:
		return refuse("write_only", "only a key with just the role write can be write-only, and this one has the role "+k.Role.String(), "leave it out")
	case k.MaxClass != nil && !k.MaxClass.valid():
		return refuse("max_class", "unknown", "use one of the source classes")
	case k.Sources != nil && len(names) == 0:
		return refuse("sources", "the list is empty", "name a source, or leave the list out to allow any")
	case k.SourcePrefixes && k.Sources == nil:
		return refuse("source_prefixes", "the key has no list of sources", "leave it out")
	case k.SourcePrefixes && slices.Contains(names, "*"): // as from "$FEED*" with a variable that is not set
		return refuse("sources", "nothing stands before the *", "give a prefix such as trials/*, or leave the list out to allow any source")
	case len(names) > MaxKeySources:
		return refuse("sources", fmt.Sprintf("%d sources, more than %d", len(names), MaxKeySources), "divide them among several keys")
	}

	var earlier []Hash
	for i, name := range names {
		field := fmt.Sprintf("sources[%d]", i)
		if name == "" || len(name) > maxSourceName {
			return refuse(field, fmt.Sprintf("%d bytes, but a source's name has 1 to %d", len(name), maxSourceName), "give the source's name or its hash")
		}
		if err := checkText(name, CodeAPIKeyInvalid, field); err != nil {
			return err
		}

		source := SourceNamed(name)
		if slices.Contains(earlier, source) {
			return refuse(field, "the source "+quoted(name)+" is named twice", "leave it out")
		}
		earlier = append(earlier, source)
	}
	return nil
}

// appendLimits appends [[source, …], [class]], in which either list may be empty. A write-only key has true as a third element.
// A key with SourcePrefixes has WriteOnly there, and true as a fourth.
func (k *APIKey) appendLimits(b []byte) []byte {
	elements := 2
	if k.SourcePrefixes {
		elements = 4
	} else if k.WriteOnly {
		elements = 3
	}

	names := k.ListedSources()
	b = appendArray(appendArray(b, elements), len(names))
	for _, name := range names {
		b = appendText(b, name)
	}

	if k.MaxClass == nil {
		b = appendArray(b, 0)
	} else {
		b = appendUint(appendArray(b, 1), uint64(*k.MaxClass))
	}

	if elements >= 3 {
		b = appendBool(b, k.WriteOnly)
	}
	if elements == 4 {
		b = appendBool(b, true)
	}
	return b
}

func (k *APIKey) readLimits(r *cborReader) {
	elements := r.array(2, 4)

	var names []string
	for range r.array(0, MaxKeySources) {
		names = append(names, r.text())
	}
	if names != nil {
		k.Sources = &names
	}

	if r.array(0, 1) == 1 {
		k.MaxClass = new(SourceClass(r.small(NumTiers - 1)))
	}

	if elements >= 3 {
		k.WriteOnly = r.bool()
	}
	if elements == 4 {
		k.SourcePrefixes = r.bool()
	}
	if !k.hasLimitsElement() || elements == 3 && !k.WriteOnly || elements == 4 && !k.SourcePrefixes {
		r.fail("empty limits must be left out")
	}
}

// hashListedSource replaces the name of a listed source by its hash, which stands for the same source. A prefix
// then covers no other source. Copies of the key keep their list.
func (k *APIKey) hashListedSource(i int) {
	names := slices.Clone(k.ListedSources())
	if i < len(names) {
		names[i] = SourceNamed(names[i]).String()
		k.Sources = &names
	}
}
