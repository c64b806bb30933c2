package lens

import "math"

// ValidUntil returns the first time at which one of some shown values has no claim left whose period is running, in Unix
// seconds. It is 0 if each has a claim without an end. A decided value does not depend on its claims, and is left out.
func (in *Input) ValidUntil(shown []Value) uint64 {
	var ends map[side]int64
	for i := range in.statements {
		if in.statements[i].end() < math.MaxInt64 {
			ends = map[side]int64{}
			break
		}
	}
	if ends == nil { // as for most questions
		return 0
	}

	for i := range in.statements {
		s := &in.statements[i]
		ends[side{s.value, s.denies}] = max(ends[side{s.value, s.denies}], s.end())
	}

	first := int64(math.MaxInt64)
	for _, v := range shown {
		end, stated := ends[side{v.Object, v.Denied}]
		if stated && v.Verdict != Settled && v.Verdict != Challenged {
			first = min(first, end)
		}
	}
	if first == math.MaxInt64 {
		return 0
	}
	return uint64(first)
}

// end is that of the statement's period, or the last of those in its bundle. Without one it is math.MaxInt64.
func (s *statement) end() (last int64) {
	if s.bundle == nil {
		if until := s.claim.Qualifiers().Until; until != nil {
			return *until
		}
		return math.MaxInt64
	}

	for _, m := range s.bundle.members {
		last = max(last, m.until)
		if last == math.MaxInt64 {
			break
		}
	}
	return last
}
