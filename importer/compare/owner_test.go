package compare

import (
	"errors"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/basis"
)

func TestAnotherSignersSourceNeedsATakeOver(t *testing.T) {
	for name, plain := range map[string]bool{"an edition": false, "a plain import": true} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.keys = []assertion.AgentID{oldKey, otherKey}
			c.edition(rows("a,1 b,2 c,3", 100), signedBy(&oldKey))
			c.edition(rows("a,1 b,2 c,3 d,4", 100), signedBy(&otherKey))
			c.byHand("z", "9", assertion.AgentID{4})
			for i := 0; plain && i < len(c.imports); i++ {
				c.imports[i].Sources[0].Edition = nil
			}
			for _, key := range []*assertion.AgentID{&ownKey, nil} {
				_, err := Compare(t.Context(), c.request(rows("a,1", 200), signedBy(key)), c)
				if !errors.Is(err, ErrNoEdition) || !strings.Contains(err.Error(), otherKey.String()[:12]) {
					t.Errorf("got %v", err)
				}
			}
			got := c.edition(rows("a,1 b,2 c,30", 200), takingOver)
			expectCounts(t, got, "editions=1 changed=1 removed=1 unchanged=2")
			c.expect("a=1@100 b=2@100 c=30@200 z=9@7")
			if noted := len(got.Notes) > 0; noted != plain {
				t.Errorf("the notes are %q", got.Notes)
			}
		})
	}
}

func TestATakeOverSignsTheVerySameClaimsInsteadOfWithdrawingThem(t *testing.T) {
	c := newCluster(t)
	c.edition(rows("a,1", 100), signedBy(&otherKey))
	if got := c.compare(rows("a,1", 100), takingOver); got.NewClaims != 1 || len(got.Sources[0].Withdraw) != 0 {
		t.Errorf("got %+v", got)
	}
}

func TestClaimsWithoutAnImportStayUnlessTheSourceIsTakenOver(t *testing.T) {
	for name, ownImport := range map[string]bool{"no import": false, "an own plain import": true} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.byHand("x", "1", otherKey)
			c.byHand("y", "2", otherKey)
			c.byHand("z", "3", ownKey)
			if ownImport {
				c.record(atlas, ownKey, 0, 0)
			}
			got := c.compare(rows("a,1", 100))
			expectCounts(t, got, "editions=1 added=1 removed=1")
			if len(got.Notes) != 1 || !strings.Contains(got.Notes[0], "other signing keys have made 2 claims") || c.requests["SigningKeys"] != 1 {
				t.Errorf("the notes are %q, after the requests %v", got.Notes, c.requests)
			}
			if got := c.edition(rows("a,1", 100), takingOver); len(got.Notes) > 0 {
				t.Errorf("the notes are %q", got.Notes)
			}
			c.expect("a=1@100")
		})
	}
}

func TestTakingOverTheOwnSourceLeavesTheClaimsOfOthers(t *testing.T) {
	c := newCluster(t)
	c.edition(rows("a,1", 100))
	c.byHand("x", "1", otherKey)
	expectCounts(t, c.compare(rows("a,1", 100), takingOver), "editions=1 unchanged=1")

	c.edition(rows("a,1", 100), takingOver)
	c.expect("a=1@100 x=1@7")
}

func TestASuccessorContinuesTheEditionsOfItsPredecessor(t *testing.T) {
	c := newCluster(t)
	c.keys = []assertion.AgentID{oldKey, ownKey, otherKey}
	c.edition(rows("a,1 b,2", 100), signedBy(&oldKey))
	expectCounts(t, c.compare(rows("a,1 b,2", 100)), "unchanged=2")
	c.edition(rows("a,1 b,3", 200))
	c.expect("a=1@100 b=3@200")

	c.edition(rows("a,1 b,4", 300), signedBy(&otherKey))
	if _, err := Compare(t.Context(), c.request(rows("a,1", 400)), c); !errors.Is(err, ErrNoEdition) {
		t.Errorf("a key replaces the edition of its successor: %v", err)
	}
}

func TestAmongPlainImportsTheOwnOneDecides(t *testing.T) {
	for _, signers := range [][]assertion.AgentID{{ownKey, otherKey}, {otherKey, ownKey}} {
		c := newCluster(t)
		c.byHand("x", "1", otherKey)
		c.byHand("y", "1", oldKey)
		for _, by := range signers {
			c.record(atlas, by, 0, 0)
		}
		expectCounts(t, c.compare(rows("a,1", 100)), "editions=1 added=1")
		// A take-over replaces the latest importer. If that is the own key, nothing says whose the source is.
		want := map[assertion.AgentID]string{otherKey: "editions=1 added=1 removed=1", ownKey: "editions=1 added=1 removed=2"}[signers[1]]
		expectCounts(t, c.compare(rows("a,1", 100), takingOver), want)
	}
}

func TestTheLatestEditionIsFoundBehindPlainImports(t *testing.T) {
	c := newCluster(t)
	c.record(atlas, otherKey, 50, 0)
	latest := c.record(atlas, ownKey, 100, 0).Sources[0].Edition
	for range basis.ImportsPerPage {
		c.record(atlas, otherKey, 0, 0)
	}
	if s := c.compare(rows("a,1", 200)).Sources[0]; s.Latest != latest || s.Basis != latest.Hash {
		t.Errorf("the source is %+v", s)
	}
}

func TestEachTeamHasItsOwnEditions(t *testing.T) {
	c := newCluster(t)
	c.record(atlas, oldKey, 50, 0).Sources[0].Team = "ops/"
	c.edition(rows("sales/a,1", 100), signedBy(&otherKey))
	c.imports[0].Sources[0].Team = "sales/"
	c.record(atlas, oldKey, 0, 0).Sources[0].Team = "ops/"

	got := c.compare(rows("b,1", 200))
	expectCounts(t, got, "editions=1 added=1")
	if got.Sources[0].Latest != nil || got.Sources[0].TakenFrom != "" {
		t.Errorf("got %+v", got)
	}
	if _, err := Compare(t.Context(), c.request(rows("sales/b,1", 200), func(r *Request) { r.Team = "sales/" }), c); !errors.Is(err, ErrNoEdition) {
		t.Errorf("another signer of the same team: %v", err)
	}
	got = c.compare(rows("sales/b,1", 200), takingOver)
	expectCounts(t, got, "editions=1 added=1 removed=1")
	if got.Sources[0].TakenFrom != "sales/" || got.Sources[0].Latest.Timestamp != 100 {
		t.Errorf("got %+v", got)
	}
	// The own edition counts whichever team it was made for.
	expectCounts(t, c.compare(rows("sales/a,1", 100), signedBy(&otherKey)), "unchanged=1")

	c.record(atlas, ownKey, 0, 0)
	if got := c.compare(rows("b,1", 200), takingOver); got.Sources[0].TakenFrom != "" {
		t.Errorf("a source with an import outside the teams is taken from %s", got.Sources[0].TakenFrom)
	}
}

func TestATakeOverWithTheSameValuesKeepsTheDates(t *testing.T) {
	copied := func(text string) file {
		f := rows(text, 0)
		f.mapping.Timestamp, f.modified = "", 900
		return f
	}
	for name, tc := range map[string]struct {
		file       file
		claims     string
		date, kept uint64
	}{
		"a fresh copy":      {copied("a,1 b,3"), "a=1@100 b=3@200", 200, 200},
		"a changed value":   {copied("a,1 b,4"), "a=1@100 b=4@900", 900, 0},
		"a given timestamp": {rows("a,1 b,3", 300), "a=1@100 b=3@200", 300, 0},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.edition(rows("a,1 b,2", 100), signedBy(&otherKey))
			c.edition(rows("a,1 b,3", 200), signedBy(&otherKey))
			got := c.edition(tc.file, takingOver)
			c.expect(tc.claims)
			if s := got.Sources[0]; s.Date != tc.date || got.KeptDate() != tc.kept || len(s.Withdraw) != got.Report.Changed {
				t.Errorf("got %+v", s)
			}
		})
	}
}

func TestAnotherKeysSignatureKeepsNoValueAsHistory(t *testing.T) {
	c := newCluster(t)
	c.descriptions["v"] = &assertion.Schema{Name: "v", Changes: true}
	c.edition(rows("a,1 b,1", 100))
	for i, claim := range c.claims {
		if claim.Subject == "a" {
			c.claims[i].Signatures = append(claim.Signatures, claim.Signatures[0])
			c.claims[i].Signatures[1].AgentID = otherKey
		}
	}
	c.edition(rows("a,2 b,2", 200))
	c.expect("a=2@200 b=1@100 b=2@200")
}
