package importer

import (
	"crypto/ed25519"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/compare"
)

// browser owns the keys of a Remote, and does what the console's script does.
type browser struct {
	*user
	agents     map[string]assertion.AgentID
	keys       map[assertion.AgentID]ed25519.PrivateKey
	own        *assertion.AgentID
	onlyOwn    bool
	journals   map[string]Journal
	signatures map[assertion.Hash]assertion.SignatureBytes
}

func newBrowser(u *user) *browser {
	return &browser{user: u, agents: map[string]assertion.AgentID{}, keys: map[assertion.AgentID]ed25519.PrivateKey{}, journals: map[string]Journal{}}
}

func (b *browser) newKey() assertion.AgentID {
	key := must(client.GenerateKey())
	b.keys[assertion.AgentOf(key)] = key
	return assertion.AgentOf(key)
}

func (b *browser) remote() *Remote {
	return &Remote{Agents: b.agents, Own: b.own, OnlyOwn: b.onlyOwn, Journals: b.journals, Signatures: b.signatures,
		Steps: func(steps []assertion.ImportStep, asAdmin bool) error {
			for i := range steps {
				steps[i].Sign(b.keys[steps[i].AgentID])
			}
			_, err := b.client.RecordImport(b.Context(), steps, asAdmin)
			return err
		}}
}

// prepare signs what Prepare asks for.
func (b *browser) prepare(rows string) *ToSign {
	toSign := must(b.remote().Prepare(b.Context(), b.plan(rows), b.options))
	b.expectWrites()
	b.journals[toSign.JournalName], b.signatures = *toSign.Journal, map[assertion.Hash]assertion.SignatureBytes{}
	for _, s := range toSign.Sources {
		agent := s.Agent
		if agent == nil {
			agent = new(b.newKey())
			b.agents[s.Name] = *agent
		}
		for _, hash := range s.Hashes {
			b.signatures[hash] = assertion.SignatureBytes(ed25519.Sign(b.keys[*agent], hash[:]))
		}
	}
	return toSign
}

func (b *browser) store(rows string) (Summary, error) {
	return b.remote().Run(b.Context(), b.plan(rows), b.options)
}

func (b *browser) upload(rows string) Summary {
	b.prepare(rows)
	return must(b.store(rows))
}

func TestABrowserSignsAnEditionAndItsLastStepPublishes(t *testing.T) {
	b := newBrowser(newUser(t))
	b.upload("a,1 b,2 c,3")
	b.expectWrites("note on 1", "staged claims a=1 b=2 c=3", "steps added:3 settings edition:0!")

	if got := must(b.remote().Preview(t.Context(), b.plan("a,1 b,20"), b.options)); got.Edition.Changed != 1 {
		t.Errorf("the preview is %+v", got.Edition)
	}
	if s := b.prepare("a,1 b,2").Sources; len(s) != 1 || len(s[0].Hashes) != 0 || *s[0].Agent != b.agents["atlas"] {
		t.Errorf("an edition that only withdraws asks for %+v", s)
	}
	made := b.upload("a,1 b,20")
	b.expectWrites("note on 1", "staged claims b=20", "steps added:1 gone:2 settings edition:1!")
	b.expectClaims("a=1 b=20")
	if made.Edition.Answers != nil || len(b.signatures) != 1 {
		t.Errorf("got %+v with %d signatures", made.Edition, len(b.signatures))
	}

	b.forgetRequests()
	_, err := newBrowser(b.user).remote().Undo(t.Context(), b.client, *made.Import)
	b.expectError(err, ErrKeyMissing, "")
	b.refuse = map[string]string{"undo": "broken"}
	_, err = b.remote().Undo(t.Context(), b.client, *made.Import)
	b.expectError(err, nil, "undoing it again does the rest")
	b.refuse, b.writes = nil, nil
	must(b.remote().Undo(t.Context(), b.client, *made.Import))
	b.expectWrites("steps undo:1 undo:1 undo:1")
	b.expectClaims("a=1 b=2 c=3")
}

func TestSignedClaimsKeepTheirDateUntilAnotherEditionComes(t *testing.T) {
	b := newBrowser(newUser(t))
	b.mapping.Timestamp = ""
	b.upload("a,1")
	// The file's own time is too early now, so the date follows the clock or the latest edition.
	latest, future := &b.steps[len(b.steps)-1], uint64(1)<<31
	latest.Timestamp = future
	toSign := b.prepare("a,2")
	latest.Timestamp = future + 5
	if got := must(b.remote().Preview(t.Context(), b.plan("a,2"), b.options)); got.Edition.Date != future+6 || toSign.Journal.Date != future+1 {
		t.Errorf("the preview has the date %d, and the journal %d", got.Edition.Date, toSign.Journal.Date)
	}
	if again := must(b.remote().Prepare(t.Context(), b.plan("a,2"), b.options)); again.Journal.Date != future+6 {
		t.Errorf("preparing again gives the date %d", again.Journal.Date)
	}
	latest.LogIndex++
	_, err := b.store("a,2")
	b.expectError(err, errUnsigned, "")
	latest.LogIndex--
	if got := must(b.store("a,2")); got.Edition.Date != future+1 {
		t.Errorf("the edition is %+v", got.Edition)
	}
}

func TestABrowserContinuesAPlainImport(t *testing.T) {
	b := newBrowser(newPlainUser(t))
	b.header, b.mapping.SourceColumn = "id,v,by", "by"
	const rows = "a,1,x b,2,y c,3,x"
	_, err := b.store(rows)
	b.expectError(err, errUnsigned, `"x" has no signing key`)

	first := b.prepare(rows)
	if s := first.Sources; len(s) != 2 || s[0].Name != "x" || len(s[0].Hashes) != 2 || len(s[1].Hashes) != 1 {
		t.Errorf("it asks for %+v", s)
	}
	b.refuse = map[string]string{"c=3": "broken"}
	_, err = b.store(rows)
	b.expectError(err, nil, "broken")
	b.refuse = nil
	if got := b.upload(rows); *got.Import != first.Journal.ID || got.Created != 1 {
		t.Errorf("got %+v, after the import %s", got, first.Journal.ID)
	}
	b.expectWrites("import claims a=1", "import claims b=2", "import claims c=3", "steps added:1", "steps settings added:0!")
}

func TestWhenThePersonalKeySigns(t *testing.T) {
	b := newBrowser(newPlainUser(t))
	b.header, b.mapping.SourceColumn, b.own = "id,v,by", "by", new(b.newKey())
	signers := func(rows string) (names string) {
		for _, s := range must(b.remote().Prepare(t.Context(), b.plan(rows), b.options)).Sources {
			switch {
			case s.Agent == nil:
				names += "new "
			case *s.Agent == *b.own:
				names += "own "
			default:
				names += "source "
			}
		}
		return names
	}
	if got := signers("a,1,x"); got != "new " || b.reads[0] != "query" || b.reads[len(b.reads)-1] == "query" {
		t.Errorf("a key without claims gives %q after the reads %v", got, b.reads)
	}
	b.onlyOwn = true
	made := b.upload("a,1,x")
	b.onlyOwn, b.agents["y"] = false, b.newKey()
	if got := signers("a,2,x b,2,y c,2,z"); got != "own source new " {
		t.Errorf("the signers are %q", got)
	}
	must(b.remote().Undo(t.Context(), b.client, *made.Import))
	b.expectClaims("")

	b.refuse = map[string]string{"read query": "broken"}
	_, prepared := b.remote().Prepare(t.Context(), b.plan("a,1,x"), b.options)
	_, previewed := b.remote().Preview(t.Context(), b.plan("a,1,x"), b.options)
	_, stored := b.store("a,1,x")
	for _, err := range []error{prepared, previewed, stored} {
		b.expectError(err, client.Code("broken"), "")
	}
}

func TestPrepareFailsWhereTheRunWouldNotBegin(t *testing.T) {
	for _, u := range []*user{newUser(t), newPlainUser(t)} {
		u.hasQuotaFor(1)
		_, err := newBrowser(u).remote().Prepare(t.Context(), u.plan("a,1 b,2"), u.options)
		u.expectError(err, ErrQuota, "")
	}
}

func TestABrowserKeepsToTheFirstFormOfADOI(t *testing.T) {
	b := newBrowser(newPlainUser(t))
	b.header, b.mapping.SourceColumn, b.options.Adopt = "id,v,by", "by", true
	b.spellings = map[string]string{"a": "adopted"}
	const rows = "a,1,doi:10.1000/ABC b,2,https://doi.org/10.1000/abc c,3,other"
	if s := b.prepare(rows).Sources; len(s) != 2 || s[0].Name != "doi:10.1000/ABC" || len(s[0].Hashes) != 2 {
		t.Errorf("it asks for %+v", s)
	}
	must(b.store(rows))
	b.expectClaims("a=1 b=2 c=3")
}

func TestABrowserPrunesASourceThatHasLeftItsColumn(t *testing.T) {
	for rows, want := range map[string]string{"a,1,x": "a=1", "a,5,x": "a=5"} {
		b := newBrowser(newUser(t))
		b.header, b.mapping.SourceColumn = "id,v,by", "by"
		b.upload("a,1,x b,2,y")

		_, err := b.remote().Prepare(t.Context(), b.plan(rows), b.options)
		b.expectError(err, ErrNoEdition, "lacks sources that the last edition had")

		b.options.Edition = &compare.Options{Consents: []compare.Consent{compare.Prune}}
		if got := b.upload(rows); got.Import == nil || len(got.Edition.AbsentSources) != 1 {
			t.Errorf("%s gives %+v", rows, got.Edition)
		}
		b.expectClaims(want)
	}
}
