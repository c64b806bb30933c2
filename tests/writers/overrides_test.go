package writers

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestTheClientLogsLostAliasesAndUnpreferredWrites(t *testing.T) {
	var log strings.Builder
	db, err := client.New(startNode(t).Endpoints(), client.WithLogger(slog.New(slog.NewTextHandler(&log, nil))))
	must(t, err)
	defer db.Close()

	for _, p := range []assertion.Schema{{Aliases: []string{"mass"}}, {Aliases: []string{"heft"}, Prefer: []string{"staff"}}} {
		p.Name, p.Values = "weight", assertion.ValuesOne
		_, err = db.DescribePredicate(t.Context(), &p)
		must(t, err)
	}
	_, err = db.RecordImport(t.Context(), []assertion.ImportStep{*querytest.Edition("staff", uint64(time.Now().Unix()))}, false)
	must(t, err)

	form, err := db.Writer("staff", assertion.Observational, claimtest.Key("form"))
	must(t, err)
	if _, err := form.Set(t.Context(), "kettle", "weight", 2); !errors.Is(err, client.Code(v1.CodeOtherSigner)) {
		t.Errorf("a set that the rule would ignore: %v", err)
	}

	for _, subject := range []string{"kettle", "mixer"} {
		claim, err := client.NewClaim(subject, "weight", assertion.Number(2)).Source("staff", assertion.Observational).Sign(claimtest.Key("form"))
		must(t, err)
		_, err = db.Assert(t.Context(), claim)
		must(t, err)
	}

	for _, text := range []string{"no longer read together", "another key signs"} {
		if strings.Count(log.String(), text) != 1 {
			t.Errorf("%q is not logged once:\n%s", text, &log)
		}
	}
}
