package floor

import (
	"errors"
	"strings"
	"testing"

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
	current := Member{Name: "current", Voter: true, Floor: Format}
	newer := Member{Name: "newer", Voter: true, Floor: Format + 1}
	previous := Member{Name: "previous", Voter: true}
	replica := Member{Name: "replica"}
	unraised := Member{Name: "unraised", Voter: true, Floor: Format - 1, Newest: Format}
	old := state{format: Format - 1}
	for name, c := range map[string]struct {
		state state
		// answers is nil if the members were not asked.
		answers       []Member
		leads, raises bool
		// says is a part of the refusal, or empty if the node serves.
		says string
	}{
		"at the floor":             {state{format: Format}, []Member{previous}, true, false, ""},
		"above the floor":          {state{format: Format + 1}, nil, true, false, ""},
		"a founder":                {state{format: 1, empty: true}, []Member{previous}, true, false, "no data to serve"},
		"a founder on its own":     {state{format: 1, empty: true}, []Member{}, true, false, "no data to serve"},
		"before it has asked":      {old, nil, false, false, "the leader raises the format"},
		"the only member":          {old, []Member{}, true, true, "the leader raises the format"},
		"no older version answers": {old, []Member{current, newer}, true, true, "the leader raises the format"},
		"an older voter":           {old, []Member{current, previous}, false, false, "the version of previous is too old for a rolling upgrade; stop all nodes"},
		"an older replica":         {old, []Member{replica, current}, true, false, "the version of replica is too old"},
		"one that could raise it":  {old, []Member{current, unraised}, false, false, "run `stemectl cluster raise-format`"},
		"and one that could not":   {old, []Member{previous, unraised}, false, false, "stop all nodes"},
		"both":                     {old, []Member{replica, previous}, false, false, "the version of previous, replica is too old"},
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
	g.NoteAnswers([]Member{{Name: "n3"}, {Name: "n2", Voter: true}}, 3)
	if err := g.MayLead(); err == nil || !strings.Contains(err.Error(), "n2") {
		t.Errorf("MayLead() = %v, want it to name the older voter n2", err)
	}
	if err := g.Check(s.format); strings.Contains(err.Error(), "by itself") {
		t.Errorf("a node that needs its operator says %q", err)
	}
	g.NoteAnswers([]Member{{Name: "n4", Voter: true, Floor: Format}}, 3)
	if err := g.MayLead(); err != nil || !g.MayRaise() {
		t.Errorf("after the older members have stopped, MayLead() = %v and MayRaise() = %t", err, g.MayRaise())
	}
	s.format = Format
	if g.Check(Format-1) == nil {
		t.Error("a view from before the format was raised is served")
	}
}

func TestOnlyAnUpgradedMajorityRaisesTheFormat(t *testing.T) {
	voter := Member{Voter: true, Floor: Format}
	replica := Member{Floor: Format}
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
