package floor

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
)

type state struct {
	format uint16
	empty  bool
}

func (s *state) Format() uint16 { return s.format }

func (s *state) DataFormat() uint16 {
	if s.empty {
		return 0
	}
	return s.format
}

func TestWhatANodeMayDo(t *testing.T) {
	current := Member{Name: "current", Voter: true, Understands: Format, Floor: Format}
	newer := Member{Name: "newer", Voter: true, Understands: Format + 1, Floor: Format + 1}
	previous := Member{Name: "previous", Voter: true, Understands: Format}
	replica := Member{Name: "replica", Understands: Format}
	ancient := Member{Name: "ancient", Voter: true, Understands: Format - 1}
	old := state{format: Format - 1}
	for name, c := range map[string]struct {
		state state
		// answers is nil if the members were not asked.
		answers       []Member
		leads, raises bool
		// says is a part of the refusal, or empty if the node serves.
		says string
	}{
		"at the floor":                  {state{format: Format}, []Member{previous}, true, false, ""},
		"above the floor":               {state{format: Format + 1}, nil, true, false, ""},
		"a founder":                     {state{format: 1, empty: true}, []Member{previous}, true, false, "no data to serve"},
		"a founder on its own":          {state{format: 1, empty: true}, []Member{}, true, false, "no data to serve"},
		"before it has asked":           {old, nil, false, false, "the leader raises the format"},
		"the only member":               {old, []Member{}, true, true, "the leader raises the format"},
		"no older version answers":      {old, []Member{current, newer}, true, true, "the leader raises the format"},
		"a voter of the last version":   {old, []Member{current, previous}, false, false, "`stemectl cluster raise-format` while all members are up, or upgrade previous too"},
		"a replica of the last version": {old, []Member{replica, current}, true, false, "upgrade replica too"},
		"both":                          {old, []Member{replica, previous}, false, false, "upgrade previous, replica too"},
		"a voter that lacks the format": {old, []Member{previous, ancient}, false, false, "the version of ancient is too old for a rolling upgrade"},
	} {
		t.Run(name, func(t *testing.T) {
			g := New(&c.state)
			if c.answers != nil {
				g.NoteAnswers(c.answers, 1+len(c.answers))
			}
			if err := g.MayLead(); (err == nil) != c.leads {
				t.Errorf("MayLead() = %v, want it to lead: %t", err, c.leads)
			}
			if got := g.MayRaise(); got != c.raises {
				t.Errorf("MayRaise() = %t, want %t", got, c.raises)
			}
			err := g.Check(c.state.format)
			if serves := c.says == ""; g.Reached() != serves || (err == nil) != serves {
				t.Fatalf("Reached() = %t and Check() = %v, want it to serve: %t", g.Reached(), err, serves)
			}
			if err != nil && (!errors.Is(err, cluster.ErrRecovering) || !strings.Contains(err.Error(), c.says)) {
				t.Errorf("Check() = %v, want an ErrRecovering that says %q", err, c.says)
			}
		})
	}
}

func TestOnlyTheLatestAnswersCount(t *testing.T) {
	s := &state{format: Format - 1}
	g := New(s)
	g.NoteAnswers([]Member{{Name: "n3", Understands: Format}, {Name: "n2", Voter: true, Understands: Format}}, 3)
	if name, found := g.OlderVoter(); name != "n2" || !found {
		t.Errorf("the older voter is %q, want n2", name)
	}
	if err := g.Check(s.format); strings.Contains(err.Error(), "by itself") {
		t.Errorf("a node that needs its operator says %q", err)
	}
	g.NoteAnswers([]Member{{Name: "n4", Voter: true, Understands: Format, Floor: Format}}, 3)
	if err := g.MayLead(); err != nil || !g.MayRaise() {
		t.Errorf("after the older members have stopped, MayLead() = %v and MayRaise() = %t", err, g.MayRaise())
	}
	s.format = Format
	if g.Check(Format-1) == nil {
		t.Error("a view from before the format was raised is served")
	}
}

func TestOnlyAnUpgradedMajorityRaisesTheFormat(t *testing.T) {
	voter := Member{Voter: true, Understands: Format, Floor: Format}
	replica := Member{Understands: Format, Floor: Format}
	for name, c := range map[string]struct {
		answers []Member
		voters  int
		raises  bool
	}{
		"one of one":                 {nil, 1, true},
		"one of three":               {nil, 3, false},
		"one of three and a replica": {[]Member{replica}, 3, false},
		"two of three":               {[]Member{voter}, 3, true},
		"two of four":                {[]Member{voter}, 4, false},
		"three of five":              {[]Member{voter, voter}, 5, true},
	} {
		g := New(&state{format: Format - 1})
		g.NoteAnswers(c.answers, c.voters)
		if got := g.MayRaise(); got != c.raises {
			t.Errorf("%s: MayRaise() = %t, want %t", name, got, c.raises)
		}
	}
}

func TestANodeStandsWhenTheOlderVotersElectNobody(t *testing.T) {
	g := New(&state{format: Format - 1})
	older := []Member{{Name: "n2", Voter: true, Understands: Format}}
	now := time.Unix(1, 0)
	for _, step := range []struct {
		what          string
		after         time.Duration
		answers       []Member
		leader, leads bool
	}{
		{"nobody answers", 0, nil, false, true},
		{"an older voter comes back much later", 2 * Patience, older, false, false},
		{"it may still win", Patience - time.Second, older, false, false},
		{"it has not won", time.Second, older, false, true},
		{"there is a leader", time.Second, older, true, false},
		{"the next election begins", 2 * Patience, older, false, false},
	} {
		now = now.Add(step.after)
		g.NoteAnswers(step.answers, 3)
		g.NoteLeader(step.leader, now)
		if err := g.MayLead(); (err == nil) != step.leads {
			t.Errorf("%s: MayLead() = %v, want it to lead: %t", step.what, err, step.leads)
		}
		if g.MayRaise() {
			t.Errorf("%s: the format may be raised", step.what)
		}
	}
}
