package main

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node"
	"github.com/stemedb/stemedb/node/datadir"
)

// companyFile holds the auth.Company of the last start. A node that never had company sign-in has none.
const companyFile = "sign-in-settings.json"

// company returns what decides whether the session of a person is valid on this node. If the
// settings differ from those of the last start, the audit is told that everybody is signed out.
func (p *process) company(ctx context.Context, n *node.Node) auth.Company {
	path := filepath.Join(p.settings.Node.DataDir, companyFile)
	return rememberCompany(path, p.settings.OpenID.Fingerprint(), time.Now(), p.log, func(why string) {
		p.log.InfoContext(ctx, "all sign-ins with a company account have ended on this node", "reason", why)
		n.RecordAct(ctx, cluster.Caller{}, assertion.AuditEvent{Topic: assertion.ActSignIn, Action: assertion.ActionSettingsChanged, Target: n.ID(), Detail: why})
	})
}

// rememberCompany compares the fingerprint of the settings with the one in a file, and stores it
// there. If that ends sessions, it calls ended first, so that a crash cannot hide the change. Trouble
// with the file does not keep a node from starting, because sessions name their settings themselves.
func rememberCompany(path, settings string, now time.Time, log *slog.Logger, ended func(why string)) auth.Company {
	var before auth.Company
	raw, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(raw, &before)
	}
	damaged := err != nil && !errors.Is(err, fs.ErrNotExist)
	switch {
	case damaged:
		log.Error("the earlier settings of company sign-in cannot be read, so people have to sign in again", "file", path, "error", err)
		before = auth.Company{Settings: settings}.With("", now) // as if it had been switched off meanwhile
		ended("the earlier settings cannot be read")
	case before.Settings == "" || before.Settings == settings:
	case settings == "":
		ended("company sign-in is switched off")
	default:
		ended("the identity provider or the rules have changed")
	}
	company := before.With(settings, now)
	if !damaged && company.Settings == before.Settings && maps.Equal(company.Left, before.Left) {
		return company
	}
	if raw, err = json.Marshal(company); err == nil {
		err = datadir.WriteFile(path, append(raw, '\n'))
	}
	if err != nil {
		log.Error("the settings of company sign-in could not be saved; going back to the earlier ones within 12 hours would make their sign-ins valid again", "error", err)
	}
	return company
}
