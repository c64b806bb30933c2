package readiness

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// The areas of the checklist, in the order of the page.
const (
	areaRecovery      = "Crash recovery"
	areaSignatures    = "Signature verification"
	areaPipeline      = "End-to-end pipeline"
	areaLoad          = "Load testing"
	areaSecurity      = "API security"
	areaBackup        = "Backup and restore"
	areaObservability = "Observability"
)

var areas = []string{areaRecovery, areaSignatures, areaPipeline, areaLoad, areaSecurity, areaBackup, areaObservability}

// Row is one line of the checklist.
type Row struct {
	// Name is what --row takes.
	Name string
	// Group, if set, is a name that --row takes for this row and others.
	Group string
	Area  string
	// Own marks a row that the requirements do not ask for, so that all of its limits are our own.
	Own bool
	// Shows is what has been seen when the row is green.
	Shows string
	// Figure, if set, is what the page shows of a load. Each {name} in it stands for the value of that target,
	// and {scenario: name} for that in one of several scenarios.
	Figure string
	// Package and Tests make a command of `go test`: each of the tests must run and
	// pass, none may be skipped. Without them Script is the command, for bash.
	Package string
	Tests   []string
	Script  string
	// Fault is what the row must notice.
	Fault fault
}

// load is how long a load lasts.
type load time.Duration

// shortest scenarios need no more than this to be judged.
const mostOfOthers = load(20 * time.Second)

// command is the row's command line, to be run at the root of the repository.
func (r *Row) command(d load) string {
	if len(r.Tests) > 0 {
		return fmt.Sprintf("go test -vet=off -count=1 -v -timeout 10m -run '^(%s)$' ./%s", strings.Join(r.Tests, "|"), r.Package)
	}
	others := time.Duration(min(d, mostOfOthers))
	return strings.NewReplacer("{sustained}", time.Duration(d).String(), "{others}", others.String(), "{round}", (others / 4).String()).Replace(r.Script)
}

const checks = "uat/production-readiness/checks/"

// Rows are the checklist.
func Rows() []Row {
	return slices.Concat(recoveryRows(), signatureRows(), pipelineRows(), loadRows(), securityRows(), backupRows(), observabilityRows())
}

func recoveryRows() []Row {
	return []Row{
		{Name: "wal-recovery", Area: areaRecovery,
			Shows:   "the log restores the state after a crash at any disk operation, and after SIGKILL on a real disk",
			Package: "fsm", Tests: []string{"TestP0CrashRecoveryAtEveryDiskOperation", "TestP0CrashRecoveryNeedsSync", "TestP0CrashRecoveryWithinInstall", "TestCrashRecoveryWithoutSnapshot", "TestCrashRecoveryAfterKills"},
			Fault: fault{"a snapshot counts before what it holds is on the disk", []edit{{"index/db.go",
				"no longer read: %w\", err)\n\t}\n\tif err := d.Flush(); err != nil {",
				"no longer read: %w\", err)\n\t}\n\tif err := d.Err(); err != nil {"}}, "--- FAIL: Test"}},
		{Name: "cluster-kill", Area: areaRecovery,
			Shows:   "a leader killed during ingestion, and all nodes killed at once, lose no acknowledged claim",
			Package: "tests/clustertest", Tests: []string{"TestALeaderKilledDuringIngestionLosesNothing", "TestAllNodesKilledAtOnce"},
			Fault: fault{"a third of the log is gone after a restart", []edit{logShort}, "--- FAIL: TestAllNodesKilledAtOnce"}},
		{Name: "no-duplicates", Area: areaRecovery,
			Shows:  "claims that are sent again, before and after kill -9, are stored once",
			Script: checks + "duplicates.sh",
			Fault: fault{"the index does not look whether it has a claim", []edit{{"index/claim_writes.go",
				"\traw, err := b.seek(hashKey(h))\n\tif err == nil {\n\t\tat",
				"\traw, err := b.seek(hashKey(h))\n\terr = pebble.ErrNotFound\n\tif err == nil {\n\t\tat"}}, "FAILED: claims that were there the second time"}},
		{Name: "apply-cursor", Area: areaRecovery,
			Shows:   "the applied index moves together with the data, and no entry is applied twice",
			Package: "fsm", Tests: []string{"TestCursorMovesWithData", "TestCursorSkipsWhatWasApplied", "TestCursorAfterRestoreIsTheSnapshots"},
			Fault: fault{"entries are applied again", []edit{{"fsm/apply.go", "if log.Index <= batch.Applied().Index {", "if log.Index == 0 {"}}, "--- FAIL: TestCursorSkipsWhatWasApplied"}},
		{Name: "restart", Area: areaRecovery,
			Shows:  "after kill -9 a node has the same count, digest and answers",
			Script: checks + "restart.sh",
			Fault:  fault{"a third of the log is gone after a restart", []edit{logShort}, "after kill -9 is"}},
	}
}

// misfiled stores claims where a reader who has their hash does not find them.
var misfiled = edit{"index/claim_writes.go", "b.readable.Set(hashKey(c.Hash), s.seq[:], nil)", "b.readable.Set(hashKey(c.SourceHash), s.seq[:], nil)"}

// logShort loses the end of the log when it is opened, as if it had not been synced.
var logShort = edit{"node/raftlog/store.go", "\tif err := store.seedSizes(); err != nil {\n",
	"\tif last, err := store.LastIndex(); err == nil && last > 3 {\n\t\t_ = store.DeleteRange(last-last/3, last)\n\t}\n\tif err := store.seedSizes(); err != nil {\n"}

func signatureRows() []Row {
	return []Row{
		{Name: "signature-v2", Area: areaSignatures,
			Shows:   "version 2 signs the content hash as in the published vectors, with OpenSSL too; one changed bit breaks the signature",
			Package: "assertion", Tests: []string{"TestVectors", "TestVectorsByHand", "TestVerifyBatchEqualsVerify", "TestOneChangedBitBreaksSignature", "TestSigningDocExample", "TestSigningScriptSigns"},
			Fault: fault{"the signature does not cover the last byte of the hash", []edit{{"assertion/sign.go", "return hash[:]", "return hash[:31]"}}, "--- FAIL: TestVectors"}},
		{Name: "signature-v1", Area: areaSignatures,
			Shows:   "version 1 is refused unless the operator accepts it, and is then marked",
			Package: "api/httpapi", Tests: []string{"TestIngestAssertionV1"},
			Fault: fault{"version 1 is always admitted", []edit{{"assertion/sign.go", "case s.Version == SignatureV1 && !o.AcceptV1:", "case s.Version == SignatureV1 && len(a.Signatures) == 0:"}}, "--- FAIL: TestIngestAssertionV1"}},
		{Name: "invalid-refused", Area: areaSignatures,
			Shows:   "one bad signature refuses the whole claim, alone and in a batch",
			Package: "api/httpapi", Tests: []string{"TestRejectsUnsigned", "TestBatchLinesAreIndependent", "TestRejectsInvalid", "TestRejectsInvalidBatch"},
			Fault: fault{"the verdict on a signature is ignored", []edit{{"assertion/signature_verify.go", "if !valid[n] && verdicts[origin.assertion] == nil {", "if !valid[n] && n < 0 {"}}, "--- FAIL: TestBatchLinesAreIndependent"}},
		{Name: "unsigned-refused", Area: areaSignatures,
			Shows:   "an unsigned claim is refused",
			Package: "api/httpapi", Tests: []string{"TestRejectsUnsigned"},
			Fault: fault{"no signature is needed", []edit{{"assertion/sign.go", "if len(a.Signatures) == 0 {", "if a.Signatures == nil && a.Predicate == \"\" {"}}, "--- FAIL: TestRejectsUnsigned"}},
		{Name: "ownerless-refused", Area: areaSignatures,
			Shows:  "a signature of zeros, and any other by a key that nobody owns, is refused",
			Script: checks + "ownerless.sh",
			Fault:  fault{"keys of small order sign", []edit{{"assertion/sign.go", "case s.AgentID.Ownerless() && !o.AcceptOwnerless:", "case s.AgentID.Ownerless() && o.AcceptOwnerless:"}}, "FAILED: the status of a claim that nobody signed is 201"}},
	}
}

func pipelineRows() []Row {
	return []Row{
		{Name: "port", Area: areaPipeline,
			Shows:  "`stemedb serve` with a data folder alone answers on 127.0.0.1:18180",
			Script: checks + "port.sh",
			Fault:  fault{"another default port", []edit{{"cmd/stemedb/settings/declarations.go", `Default: "127.0.0.1:18180"`, `Default: "127.0.0.1:18170"`}}, "FAILED: nothing answers on 127.0.0.1:18180"}},
		{Name: "ingest", Area: areaPipeline,
			Shows:  "claims signed by stemectl and by OpenSSL are stored and read back by their hashes",
			Script: checks + "ingest.sh",
			Fault:  fault{"claims are stored under another hash", []edit{misfiled}, "FAILED: GET /v1/assertions/"}},
		{Name: "query", Area: areaPipeline,
			Shows:  "GET /v1/query finds claims and resolves them by a lens",
			Script: checks + "query.sh",
			Fault:  fault{"claims are filed under no subject", []edit{{"index/claim_writes.go", "key(spaceQuestion, question(c.Subject, c.Predicate), o[:]),", `key(spaceQuestion, question("", c.Predicate), o[:]),`}}, "FAILED: its nausea rates"}},
		{Name: "skeptic", Area: areaPipeline,
			Shows:  "GET /v1/skeptic distinguishes unanimous from contested questions, and finds the dispute on Semaglutide nausea_rate after pharma-ingest --with-conflicts",
			Script: checks + "skeptic.sh",
			Fault:  fault{"the conflict of one value alone is scored", []edit{{"lens/conflict.go", "assertion.ConflictScore(shares)", "assertion.ConflictScore(shares[:1])"}}, "FAILED: the status of two values"}},
		{Name: "health", Area: areaPipeline,
			Shows:  "GET /v1/health counts the claims; /livez and /readyz answer",
			Script: checks + "health.sh",
			Fault:  fault{"each claim counts twice", []edit{{"index/claim_writes.go", "\tb.head.count++\n", "\tb.head.count += 2\n"}}, "FAILED: the number of claims"}},
	}
}

// beforeCommit puts statements before the commit of each group of writes. They may
// use the package time, which is imported under another name, in case the file has it.
func beforeCommit(statements string) []edit {
	const commit = "\t\treply := b.commit(group)\n"
	return []edit{
		{"node/write_group_commit.go", "package node\n", "package node\n\nimport faultTime \"time\"\n"},
		{"node/write_group_commit.go", commit, strings.ReplaceAll(statements, "time.", "faultTime.") + "\n" + commit},
	}
}

// idleConnectionsWait delays readers that pause, which a lone reader at the full rate never does. A longer
// delay at two nodes would make its connection to the third count as idle.
var idleConnectionsWait = []edit{
	{"api/httpapi/authorize.go", "package httpapi\n", "package httpapi\n\nimport (\n\tfaultSync \"sync\"\n\tfaultTime \"time\"\n)\n"},
	{"api/httpapi/authorize.go", "// authorize lets a request through", "var faultSeen faultSync.Map\n\n// authorize lets a request through"},
	{"api/httpapi/authorize.go", "\tif s.config.Auth.open(r.access) {\n",
		"\tif last, ok := faultSeen.Load(c.Request().RemoteAddr); ok && faultTime.Since(last.(faultTime.Time)) > 50*faultTime.Millisecond {\n" +
			"\t\tfaultTime.Sleep(15 * faultTime.Millisecond)\n\t}\n\tfaultSeen.Store(c.Request().RemoteAddr, faultTime.Now())\n\tif s.config.Auth.open(r.access) {\n"},
}

const (
	loadTest  = "scripts/run-load-test.sh "
	onOneNode = loadTest + "--nodes 1 --scenario "
	// asShipped gives the nodes TLS, authentication and quotas, and the load an application's API key.
	asShipped = "--secure --metered "

	sustainedFigure = "p99 {write p99} at {rate held}, and below 200 ms in {share of windows with a p99 below 200 ms} of the windows"
	readersFigure   = "{read p99 of all readers / one reader}, which is {read p99 of all readers} to {read p99 of one reader}. " +
		"Without pauses they read {rate without pauses} with a p99 of {read p99 without pauses}"
)

// Hour is the row that takes too long for the checklist, and is run by itself.
func Hour() Row {
	return Row{Name: kindHour, Area: areaLoad,
		Shows:  "three nodes take 1,000 writes a second for an hour, with a p99 below 200 ms",
		Figure: sustainedFigure,
		Script: loadTest + "--nodes 3 " + asShipped + "--scenario sustained --duration 1h"}
}

func loadRows() []Row {
	slow := fault{"one commit in twenty takes 0.25 s", beforeCommit("if time.Now().UnixMicro()%20 == 0 { time.Sleep(250 * time.Millisecond) }"), "write p99 is"}
	stalls := fault{"the leader stalls for 0.6 s of every 3 s",
		beforeCommit("for time.Now().UnixMilli()%3000 < 600 { time.Sleep(10 * time.Millisecond) }"), "share of windows with a p99 below 200 ms is"}
	contends := fault{"a connection that was idle for 50 ms waits 15 ms for its answer", idleConnectionsWait, "read p99 of all readers / one reader is"}

	return []Row{
		{Name: "load-sustained", Group: "load", Area: areaLoad,
			Shows:  "three nodes take 1,000 writes a second in a short run, with a p99 below 200 ms",
			Figure: sustainedFigure,
			Script: loadTest + "--nodes 3 " + asShipped + "--scenario sustained --duration {sustained}",
			Fault:  stalls},
		{Name: "load-readers", Group: "load", Area: areaLoad,
			Shows:  "on three nodes, the p99 of 100 readers is less than twice that of one reader",
			Figure: readersFigure,
			Script: loadTest + "--nodes 3 " + asShipped + "--scenario contention",
			Fault:  contends},
		{Name: "load-sustained-1", Group: "load", Area: areaLoad,
			Shows:  "one node takes 1,000 writes a second in a short run, with a p99 below 200 ms",
			Figure: sustainedFigure,
			Script: loadTest + "--nodes 1 " + asShipped + "--scenario sustained --duration {sustained}",
			Fault:  stalls},
		{Name: "load-readers-1", Group: "load", Area: areaLoad,
			Shows:  "on one node, the p99 of 100 readers is less than twice that of one reader",
			Figure: readersFigure,
			Script: loadTest + "--nodes 1 " + asShipped + "--scenario contention",
			Fault:  contends},
		{Name: "load-baseline", Group: "load", Area: areaLoad, Own: true,
			Figure: "p99 {write p99}",
			Shows:  "one node takes 10,000 claims with a p99 below 200 ms",
			Script: onOneNode + "baseline",
			Fault:  slow},
		{Name: "load-concurrent", Group: "load", Area: areaLoad, Own: true,
			Figure: "the readers' median is {read median under both loads / alone} that without writes. " +
				"The p99 is {read p99 under both loads} for reads, and {write p99 under both loads} for writes",
			Shows:  "on one node beside 1,000 writes a second, the median of 100 readers less than doubles, their p99 is below 50 ms, and that of the writes below 200 ms",
			Script: onOneNode + "concurrent --rounds 5 --duration {round}",
			Fault: fault{"writes take every core for 0.2 s of every second",
				beforeCommit("for range 64 { go func() { for time.Now().UnixMilli()%1000 < 200 {} }() }"), "read p99 under both loads is"}},
		{Name: "load-mixed", Group: "load", Area: areaLoad, Own: true,
			Figure: "under the mixed load, the p99 is {mixed: read p99} for reads and {mixed: write p99} for writes. " +
				"With every claim on one question, it is {hotspot: write p99}",
			Shows:  "one node keeps a p99 below 200 ms under mixed reads and writes, and with every claim on one question",
			Script: onOneNode + "mixed,hotspot --duration {others}",
			Fault:  slow},
		{Name: "load-overload", Group: "load", Area: areaLoad, Own: true,
			Figure: "at twice its capacity, plain clients got {share of the capacity for reads served at 2 times the capacity from plain clients} " +
				"of that capacity for reads, and {share of the capacity for writes served at 2 times the capacity from plain clients} for writes. " +
				"The Go SDK got {share of the capacity for reads served at 2 times the capacity from the Go SDK} " +
				"and {share of the capacity for writes served at 2 times the capacity from the Go SDK}. " +
				"At three times, plain clients got {share of the capacity for reads served at 3 times the capacity from plain clients} " +
				"and {share of the capacity for writes served at 3 times the capacity from plain clients}, " +
				"while a quiet key got {requests of a quiet key served at 3 times the capacity from plain clients} of its requests, " +
				"and the slowest probe took {slowest probe at 3 times the capacity from plain clients}",
			Shows:  "one node that the Go SDK or plain clients offer twice its capacity serves at least 65 % of that capacity, and 45 % at three times; it answers its probes within a second and 90 % of a quiet key's requests, stores no refused write, and recovers within ten seconds",
			Script: `go run ./tests/bench overload -nodes 1 -cpus 0 -sdk go,none -times 2,3 -duration {others} -results "${LOAD_TEST_RESULTS:-}"`,
			Fault: fault{"the SDK sends every request, and it begins to compute on arrival", []edit{
				{"client/window.go", "if k.slow {", "if true {"},
				{"api/httpapi/overload.go", "s.config.Line != nil && r.waitsInLine()", "false"},
			}, "served at 2 times the capacity from"}},
		{Name: "load-three-nodes", Group: "load", Area: areaLoad, Own: true,
			Shows:  "under the loads of load-baseline, load-sustained and load-concurrent, three nodes lose no claim and fail no request; their speed is only reported",
			Script: "scripts/run-load-test.sh --nodes 3 --report-speed --scenario baseline,sustained,concurrent --duration {others},sustained={sustained}",
			Fault:  fault{"claims are stored under another hash", []edit{misfiled}, "acknowledged claims are lost"}},
		{Name: "load-failover", Area: areaLoad, Own: true,
			Figure: "writes paused for {longest time without an acknowledged write}",
			Shows:  "writes go on within 1.2 s of the leader's death under load, and every node has every claim",
			Script: "scripts/run-load-test.sh --nodes 3 --scenario failover --duration {others}",
			Fault: fault{"followers take no notice that the leader has ended, and wait for 5 s", []edit{
				{"cmd/stemedb/settings/declarations.go", `{Name: "raft-heartbeat-timeout", Default: d.HeartbeatTimeout.String()`, `{Name: "raft-heartbeat-timeout", Default: "5s"`},
				{"cmd/stemedb/settings/declarations.go", `{Name: "raft-election-timeout", Default: d.ElectionTimeout.String()`, `{Name: "raft-election-timeout", Default: "5s"`},
			}, "targets were missed"}},
	}
}

func securityRows() []Row {
	return []Row{
		{Name: "api-keys", Area: areaSecurity,
			Shows:   "every route answers every kind of key according to its role, on leader and follower",
			Package: "tests/clustertest", Tests: []string{"TestEveryRouteByEveryKindOfKey", "TestKeysOnEveryNode"},
			Fault: fault{"roles are not looked at", []edit{{"api/httpapi/authorize.go", "if !auth.May(key, r.access) {", "if key == nil {"}}, "--- FAIL: TestEveryRouteByEveryKindOfKey"}},
		{Name: "api-limits", Area: areaSecurity,
			Shows:   "quotas, rates, proofs of work and circuit breakers refuse what exceeds them",
			Package: "api/httpapi", Tests: []string{"TestQuotaOfAnAgent", "TestKeyRate", "TestProofOfWork", "TestBreakerOfAKey"},
			Fault: fault{"quotas are told and not kept", []edit{{"guard/limits/limits.go", "Charge(p, units, limit, at)", "Charge(p, units, limit, at); paid = true"}}, "--- FAIL: TestQuotaOfAnAgent"}},
		{Name: "api-hardening", Area: areaSecurity,
			Shows:   "slow clients are disconnected; oversized, deeply nested and unknown requests are refused",
			Package: "api/httpapi", Tests: []string{"TestSlowClientsAreCut", "TestLargeRequestsAreRefusedEarly", "TestDeepAndUnknownJSONIsRefused", "TestBodiesThatAreSentBeforeTheAnswerIsRead", "TestIdleConnectionsDoNotKeepOthersOut"},
			Fault: fault{"bodies are as long as they like", []edit{
				{"api/httpapi/body.go", "if r.ContentLength > limit {", "if limit < 0 {"},
				{"api/httpapi/body.go", "r, limit, c)", "r, limit<<20, c)"},
			}, "--- FAIL: TestLargeRequestsAreRefusedEarly"}},
		{Name: "tls", Area: areaSecurity,
			Shows:   "HTTPS and mutual TLS keep strangers out, nodes without authentication stay on loopback, and secrets never show",
			Package: "cmd/stemedb", Tests: []string{"TestAClusterWithTheCertificatesOfTheCommand", "TestWrongCommandLinesAreExplained", "TestSecretsStaySecret"},
			Fault: fault{"nodes let in who has no certificate", []edit{{"transport/tls.go", "tls.RequireAndVerifyClientCert", "tls.VerifyClientCertIfGiven"}}, "--- FAIL: TestAClusterWithTheCertificatesOfTheCommand"}},
	}
}

func backupRows() []Row {
	return []Row{
		{Name: "backup-drill", Area: areaBackup,
			Shows:  "backups under load, restored as a new cluster, have every claim up to their log index and none after it, and give the same answers",
			Script: "scripts/backup-drill.sh --claims 20000 --rounds 2 --samples 200",
			Fault: fault{"the count in the index is one too small", []edit{{"index/head.go",
				"binary.BigEndian.AppendUint64(nil, h.count), nil)", "binary.BigEndian.AppendUint64(nil, max(h.count, 1)-1), nil)"}}, "the backup counts"}},
		{Name: "backup-damage", Area: areaBackup,
			Shows:   "every damaged, missing, foreign or unfinished file of a backup is found, and encrypted ones need the key",
			Package: "node/backup", Tests: []string{"TestEveryDamageIsFound", "TestEverySingleBitMatters", "TestNothingUnfinishedIsABackup", "TestEncryptedBackupsNeedTheKey"},
			Fault: fault{"checksums are not compared", []edit{
				{"node/backup/segment.go", "if frameSum(head, frame, lengths, rest[:stored]) != sum {", "if frameSum(head, frame, lengths, rest[:stored]) != sum && frame < 0 {"},
				{"node/backup/read.go", "|| blake3.Sum256(file) != listed.BLAKE3 {", "|| blake3.Sum256(nil) == listed.BLAKE3 {"},
			}, "--- FAIL: TestEverySingleBitMatters"}},
	}
}

func observabilityRows() []Row {
	return []Row{
		{Name: "metrics", Area: areaObservability,
			Shows:   "every metric has the value that the test counts itself, also during faults",
			Package: "tests/clustertest", Tests: []string{"TestMetrics"},
			Fault: fault{"claims that are taken in count twice", []edit{{"ingest/metrics.go", "m.ingested.Inc()", "m.ingested.Add(2)"}}, "--- FAIL: TestMetrics"}},
		{Name: "dashboards", Area: areaObservability,
			Shows:   "panels and alerts only use metrics and labels that a real cluster has",
			Package: "tests/dashboards", Tests: []string{"TestSchema", "TestQueriesNameWhatNodesShow"},
			Fault: fault{"a panel asks for a metric that does not exist", []edit{{"docs/grafana/stemedb-overview.json", "max(stemedb_assertions_total{", "max(stemedb_claims_total{"}}, "--- FAIL: TestQueriesNameWhatNodesShow"}},
		{Name: "alerts", Area: areaObservability,
			Shows:  "alert rules pass their unit tests; Prometheus, Alertmanager and HAProxy accept their configurations",
			Script: "scripts/check-rules.sh",
			Fault:  fault{"an alert compares with the wrong number", []edit{{"deploy/prometheus/rules.yml", `up{job="stemedb"} == 0`, `up{job="stemedb"} == 2`}}, "StemedbNodeDown"}},
		{Name: "runbooks", Area: areaObservability,
			Shows:   "every alert has a runbook and a unit test, and every runbook an alert",
			Package: "tests/dashboards", Tests: []string{"TestEveryAlertHasARunbookAndATest"},
			Fault: fault{"an alert leads to a page that does not exist", []edit{{"deploy/prometheus/rules.yml", "runbook: docs/runbooks/node-down.md", "runbook: docs/runbooks/node-away.md"}}, "--- FAIL: TestEveryAlertHasARunbookAndATest"}},
		{Name: "tracing", Area: areaObservability,
			Shows:   "one trace covers the way from the client through follower and leader; without a collector, requests go on",
			Package: "tests/clustertest", Tests: []string{"TestOneTraceThroughTheCluster", "TestRequestsGoOnWithoutACollector"},
			Fault: fault{"a forwarded write does not name its trace", []edit{{"node/tracing.go", `callers[0].TraceParent = `, `_ = `}}, "--- FAIL: TestOneTraceThroughTheCluster"}},
	}
}
