package console

import (
	"context"
	"fmt"
	"html/template"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/frontend/console/status"
	"github.com/stemedb/stemedb/frontend/doctor"
	"github.com/stemedb/stemedb/guard/auth"
)

const (
	// peerTimeout keeps a node that hangs from holding up the page.
	peerTimeout = 3 * time.Second
	// clusterPoll is how often the page is refreshed, in seconds.
	clusterPoll = 3
	// meteredClusterLifetime is how long it is kept for a key that has a quota, unless a member's state changes.
	meteredClusterLifetime = 20 * time.Second
)

type clusterView struct {
	*v1.Cluster
	Nodes   []status.Node
	Backups status.Backups
	// Headline sums the page up, and Alarm says that it needs somebody.
	Headline         string
	Alarm            bool
	Problems, Passed doctor.Diagnosis
}

func (c *Console) clusterPage(v *visit) (*page, error) {
	cluster, err := v.api.Cluster(v.ctx, 0)
	if err != nil {
		return nil, err
	}
	seen, failed := c.examine(v, cluster)
	if err := failed[cluster.Node]; err != nil {
		return nil, err
	}
	seen = append(seen, status.MarkSilent(cluster, failed)...)

	ctx, cancel := context.WithTimeout(v.ctx, peerTimeout)
	defer cancel()
	diagnosis := doctor.Diagnose(ctx, seen)
	for i := range diagnosis {
		if f := &diagnosis[i]; f.Detail == doctor.NotExamined && failed[f.About] != nil {
			f.Detail, f.Fix = fmt.Sprintf("%s: %v", f.Detail, failed[f.About]), "open this page on that node, or run `stemectl cluster doctor` with its --url"
		}
	}

	view := clusterView{Cluster: cluster, Backups: status.BackupsOf(seen, v.now)}
	view.Headline, view.Alarm = status.Headline(cluster, diagnosis.Worst())
	byVerdict := map[string]doctor.Diagnosis{}
	for _, finding := range status.Merged(diagnosis) {
		byVerdict[finding.Verdict] = append(byVerdict[finding.Verdict], finding)
	}
	view.Problems, view.Passed = slices.Concat(byVerdict[doctor.Fail], byVerdict[doctor.Warn]), byVerdict[doctor.OK]
	for _, member := range cluster.Members {
		view.Nodes = append(view.Nodes, status.NodeOf(member, seen))
	}
	p := &page{Template: "cluster", Title: "Status", Poll: clusterPoll, Data: view}
	if !v.Admin() {
		p.Lasts = meteredClusterLifetime
	}
	return p, nil
}

// examine asks this node and the other live members for their reports, this node's first. It
// also returns why a member gave none, by name.
func (c *Console) examine(v *visit, cluster *v1.Cluster) (seen []doctor.Sighting, failed map[string]error) {
	names := []string{cluster.Node}
	for _, member := range cluster.Members {
		if member.Node != cluster.Node && (member.State == "alive" || doctor.Answers(member)) && member.Suffrage != "none" {
			names = append(names, member.Node)
		}
	}
	ctx, cancel := context.WithTimeout(v.ctx, peerTimeout)
	defer cancel()
	sightings, errs := make([]doctor.Sighting, len(names)), make([]error, len(names))
	var asking sync.WaitGroup
	for i, name := range names {
		asking.Go(func() {
			asked := time.Now()
			var report *doctor.Report
			report, errs[i] = c.config.Examine(ctx, name)
			if errs[i] == nil {
				report.Cluster.BackupError = auth.BackupErrorFor(v.Key, report.Cluster.BackupError)
				sightings[i] = report.Sighting(asked, time.Now())
			}
		})
	}
	asking.Wait()
	sightings[0].URL = scheme(v.encrypted()) + v.r.Host // how exposed it is depends on how it is reached
	failed = map[string]error{}
	for i, name := range names {
		if errs[i] != nil {
			failed[name] = errs[i]
		} else {
			seen = append(seen, sightings[i])
		}
	}
	return seen, failed
}

// markup is a command in backticks, or the path of a page of the manual.
var markup = regexp.MustCompile("`([^`]+)`|docs/([a-z]+)/([a-z-]+)\\.md")

// marked turns a text of the doctor, which is written for a terminal, into HTML.
func marked(text string) template.HTML {
	return template.HTML(markup.ReplaceAllStringFunc(template.HTMLEscapeString(text), func(found string) string {
		parts := markup.FindStringSubmatch(found)
		command, folder, name := parts[1], parts[2], parts[3]
		switch {
		case command != "":
			return "<code>" + command + "</code>"
		case folder == "runbooks":
			return fmt.Sprintf(`<a href="/console/runbook/%s">Runbook: %[1]s</a>`, name)
		}
		return fmt.Sprintf(`<a href="/console/runbook/%s?in=%s">Manual: %[1]s</a>`, name, folder)
	}))
}

// markedFix is the fix of a finding, with a link to its runbook.
func markedFix(f doctor.Finding) template.HTML {
	runbook := "docs/runbooks/" + f.Runbook() + ".md"
	if f.Runbook() == "" || strings.Contains(f.Fix, runbook) {
		return marked(f.Fix)
	}
	return marked(f.Fix + " · " + runbook)
}

func scheme(encrypted bool) string {
	if encrypted {
		return "https://"
	}
	return "http://"
}
