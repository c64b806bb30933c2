package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/api/httpapi"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/cmd/stemedb/logqueue"
	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/guard/auditlog"
	"github.com/stemedb/stemedb/guard/defense"
	"github.com/stemedb/stemedb/guard/overload"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/files/openfiles"
	"github.com/stemedb/stemedb/internal/load/bodies"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/internal/net/localuser"
	"github.com/stemedb/stemedb/internal/net/network"
	"github.com/stemedb/stemedb/internal/process/exitcode"
	"github.com/stemedb/stemedb/internal/process/localnode"
	"github.com/stemedb/stemedb/internal/version"
	"github.com/stemedb/stemedb/node"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/raftlog"
)

func serveCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "serve", Short: "Run one node", SuggestFor: []string{"start", "run"},
		Long: `Run one node. The same command line works for the first start, a restart and scaling up. A node with
data resumes. A node without data joins the cluster that it finds, or bootstraps a new one once
--bootstrap-expect nodes see each other. Several nodes first wait up to 30 s for silent --join addresses.

On SIGTERM or SIGINT, the node stops being ready, hands leadership over, finishes the requests in
progress and exits. A second signal ends it immediately. On SIGHUP, it reads its certificates and
CA certificates again, and keeps running.

If the node has to restart, for example to fetch its data again from the others, it does so by
itself, with the same process id and command line. If that happens repeatedly, it waits longer each
time.

Exit codes: 0 stopped by a signal, 1 start or stop failed, 78 wrong settings, 79 the node failed
while running.`,
		Example: `  stemedb serve --data-dir data
  stemedb serve --config /etc/stemedb/stemedb.yaml`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			effective, s, err := readSettings(cmd)
			if err != nil {
				return err
			}
			if onTerminal() {
				quieten(effective, s)
			}
			return (&process{settings: s, shown: displayed(effective)}).logAndRun(cmd)
		},
	}
	settings.AddFlags(cmd.Flags())
	return cmd
}

// process is one server process.
type process struct {
	settings *settings.Server
	shown    []v1.Setting
	log      *slog.Logger
	logQueue *logqueue.Queue
	web      *http.Server
	webEnded chan error
	bodies   *bodies.Budget
	node     atomic.Pointer[node.Node] // nil until it has started
	search   *search.Index
	private  *localnode.Node // nil unless this is an embedded node
	demand   *demand.Node    // likewise
	open     *openByDefault  // nil if the settings say whether API keys are required
	users    localuser.Checker
	// auditLines is nil unless the settings name a file for a log collector.
	auditLines *auditlog.Lines
	// stopDerived ends the work of keepDerived, and waits for it.
	stopDerived func()
	// stopCaches saves the caches a last time.
	stopCaches func()
	// stopKeyWatch ends the watch of open, if there is one.
	stopKeyWatch func()
	signals      chan os.Signal
	// again is why the node has to start over, nil while it has not. signalled is true
	// if a signal came while it stopped for that: it does not start again then.
	again     error
	signalled atomic.Bool
}

// serve runs a node until a signal or a failure. Its error carries the exit
// code.
func (p *process) serve(ctx context.Context) error {
	boundGarbage()
	p.limitMemory()
	p.bodies = bodies.ForProcess()
	if p.settings.OpenByDefault {
		p.open = newOpenByDefault()
	}

	registry, metrics, err := newRegistry()
	if err != nil {
		return &exitcode.Error{Code: exitError, Err: err}
	}
	p.countDroppedLines(registry)
	p.exportSettings(registry)
	traces, err := p.startTraces(ctx, registry)
	if err != nil {
		return &exitcode.Error{Code: exitError, Err: err}
	}
	defer traces.end()
	var inspector ingest.Inspector
	if p.settings.Defense.Mode != defense.Off {
		if inspector, err = defense.New(p.settings.Defense); err != nil {
			return &exitcode.Error{Code: exitError, Err: err}
		}
	}
	if err := p.openBackups(); err != nil {
		return &exitcode.Error{Code: exitUsage, Err: err}
	}
	auditLines, err := p.openAuditLines(registry)
	if err != nil {
		return &exitcode.Error{Code: exitUsage, Err: err}
	}
	p.auditLines = auditLines
	if auditLines != nil {
		defer func() {
			if err := auditLines.Close(); err != nil {
				p.log.Error("audited reads may be missing from their file", "error", err)
			}
		}()
	}
	counted, used, shared := newLimits(p.settings)
	connections := p.maxConnections()
	line, closeLine := p.openLine(registry, connections)
	defer closeLine()
	server, err := httpapi.New(httpapi.Config{
		Version: version.Number(), AcceptV1: p.settings.AcceptV1, AgeByClass: p.settings.AgeByClass, Logger: p.log, LogLevel: p.settings.LogLevel,
		Auth:          p.authConfig(),
		AccessLogSkip: p.settings.AccessLogSkip(),
		Inspector:     inspector,
		AuditLines:    auditLines,
		SearchAudit:   p.searchAudit,
		Settings:      p.shown,
		Limits:        counted,
		MemoryBytes:   usableMemory(),
		Bodies:        p.bodies,
		Line:          line,
		LastUsed:      used,
		Tracer:        traces.tracer,
		Registerer:    registry, Metrics: metrics, RequestTimeout: p.settings.RequestTimeout(),
		AllowedOrigins: p.settings.AllowedOrigins, TrustedProxies: p.settings.TrustedProxies, MaxConnections: connections,
		AnswerCacheBytes: index.AnswerCacheBytes(p.settings.Node.CacheBytes),
	})
	if err != nil {
		return &exitcode.Error{Code: exitError, Err: err}
	}
	p.followCertificates(registry)
	listening, err := p.listen(server)
	if err != nil {
		return &exitcode.Error{Code: exitError, Err: err}
	}
	p.warnAboutExposure(listening)
	config := p.settings.Node
	config.HTTPAdvertise = p.settings.HTTPAdvertise(listening)
	config.Version, config.Registerer, config.Logger = version.Number(), registry, p.log
	config.NoFsync = noFsync
	config.NoReadIndex = noReadIndex
	config.Shared = shared
	config.Foreground = server
	config.Examine = p.reporter(config.HTTPAdvertise, registry)
	config.SearchAudit = server.SearchAudit
	files := &derived{dir: config.DataDir, log: p.log, opened: make(chan struct{})}
	config.Derived = files
	if p.settings.Search.Enabled {
		config.Searches = files.searches
	}
	config.Tracer = traces.tracer
	p.checkUsersOfPeers(&config)

	n, signalled, err := p.start(ctx, config)
	if p.startsOver(err) {
		p.signalled.Store(signalled)
		return p.web.Close()
	}
	if err != nil {
		code := exitError
		if errors.Is(err, raftlog.ErrKind) {
			code = exitUsage
		}
		return &exitcode.Error{Code: code, Err: errors.Join(err, p.web.Close())}
	}
	p.node.Store(n)
	defer keepLastUsed(used, config.DataDir, n.Files(), p.log)() //nolint:contextcheck // it saves once more after ctx has ended
	p.startSearch(n, server, registry)
	server.UseSearch(p.search)
	server.UseCompany(p.company(ctx, n))
	served, endRootKey := p.ensureRootKey(ctx, n)
	defer endRootKey()
	if p.open != nil {
		served, p.stopKeyWatch = p.open.guard(ctx, served)
	}
	p.stopCaches = p.keepCaches(server, n)
	server.Attach(n.ID(), served)
	defer server.DropErasedAnswers(ctx)()
	p.stopDerived = p.keepDerived(server, n)
	audit, failure := p.openAudit(n) // behind the node's lock of the data directory
	if audit != nil {
		server.KeepAudit(audit)
	}
	files.audit, files.search = audit, p.search
	close(files.opened)
	if failure == nil && !signalled {
		failure = p.waitForUsers(ctx, n, listening)
	}
	graceful := failure == nil
	if p.startsOver(failure) {
		failure = nil
	}
	failure = errors.Join(failure, p.stop(n, graceful))
	if audit != nil {
		failure = errors.Join(failure, audit.Close())
	}
	return failure
}

// authConfig says whom the API serves.
func (p *process) authConfig() httpapi.AuthConfig {
	s := p.settings
	config := httpapi.AuthConfig{Enabled: s.AuthEnabled, OpenDocs: s.AuthOpenDocs, OpenMetrics: s.AuthOpenMetrics, CheckUser: p.userCheck(s.AuthEnabled)}
	if p.open != nil {
		config.MayServe = p.open.mayServe
	}
	return config
}

// maxConnections is the setting, or fewer if the log and the index would be left without files.
func (p *process) maxConnections() int {
	wanted, shares := p.settings.MaxConnections, openfiles.OfProcess()
	if wanted <= shares.HTTP {
		return wanted
	}
	p.log.Warn("the limit on open files allows fewer HTTP connections than http-max-connections: raise it with ulimit -n, or LimitNOFILE under systemd",
		"open_files_limit", shares.Limit, "connections", shares.HTTP, "needed_limit", openfiles.LimitFor(wanted))
	return shares.HTTP
}

// openLine returns the line in which requests take turns. An embedded node has none, because its clients have no
// other node to go to, and share its CPUs.
func (p *process) openLine(registry prometheus.Registerer, connections int) (_ httpapi.Line, closeLine func()) {
	if p.private != nil {
		return nil, func() {}
	}

	line := overload.NewLine(connections, p.log)
	registry.MustRegister(line.Collector())
	return line, line.Close
}

// openBackups opens the store of scheduled backups, if there are to be some.
func (p *process) openBackups() (err error) {
	if p.settings.BackupURL == "" {
		return nil
	}
	p.settings.Node.Backups.Store, err = backup.OpenStoreLazily(p.settings.BackupURL, p.settings.BackupKeys)
	return err
}

// openAudit opens the audit of queries in the data directory; nil if it is
// switched off.
func (p *process) openAudit(n *node.Node) (*auditlog.Log, error) {
	if !p.settings.AuditEnabled {
		return nil, nil //nolint:nilnil // no audit is what the operator wants
	}
	dir := filepath.Join(p.settings.Node.DataDir, auditFolder)
	p.makeAuditPrivate()
	audit, err := auditlog.Open(dir, auditlog.Options{
		FS: n.Files().FS(), MaxEntries: p.settings.AuditMaxEntries, Logger: p.log, Paused: func() bool { return n.DiskTrouble() != nil },
		Lines: p.auditLines, Node: n.ID(),
	})
	if err != nil {
		return nil, &exitcode.Error{Code: exitError, Err: err}
	}
	return audit, nil
}

// listen begins to serve HTTP. Until a store is attached the server answers
// probes only.
func (p *process) listen(server *httpapi.Server) (net.Addr, error) {
	handler, err := p.handler(server)
	if err != nil {
		return nil, err
	}
	listener, err := network.OrSystem(p.settings.Node.Network).Listen(p.settings.HTTPAddr)
	if err != nil {
		return nil, fmt.Errorf("listen for HTTP: %w: stop what uses the port, or give another --http-addr", err)
	}
	p.web = server.HTTPServer(p.settings.HTTPAddr)
	p.web.Handler = server.Guard(handler, p.settings.HostNames(listener.Addr()))
	p.webEnded = make(chan error, 1)
	secure := p.settings.HTTPTLS()
	go func() { p.webEnded <- p.web.Serve(server.Listener(listener, secure)) }()
	p.log.Info("http listening", "addr", listener.Addr().String(), "tls", secure != nil, "version", version.Number(), "commit", version.Commit())
	return listener.Addr(), nil
}

// start opens the node. A signal does not cut the opening short, but is obeyed
// right after it: signalled is true then.
func (p *process) start(ctx context.Context, config node.Config) (n *node.Node, signalled bool, err error) {
	started := make(chan struct{})
	go func() {
		defer close(started)
		n, err = node.Start(ctx, config)
	}()
	for {
		select {
		case <-started:
			return n, signalled, err
		case sig := <-p.signals:
			if signalled {
				p.exitAtOnce(sig)
			}
			signalled = true
			p.log.Info("stopping as soon as the data is open; a second signal does not wait", "signal", sig.String())
		}
	}
}

// wait returns nil after a signal, else what ended the service. done ends it too.
func (p *process) wait(n *node.Node, done <-chan error) error {
	select {
	case err := <-done:
		return err
	case sig := <-p.signals:
		p.log.Info("stopping", "signal", sig.String())
		return nil
	case <-n.Failure():
		if errors.Is(n.Err(), node.ErrStartOver) {
			return n.Err()
		}
		return &exitcode.Error{Code: exitFailed, Err: fmt.Errorf("the node has failed: %w", n.Err())}
	case err := <-p.webEnded:
		return &exitcode.Error{Code: exitError, Err: fmt.Errorf("serve HTTP: %w", err)}
	}
}

// stop ends the process from the outside inwards: not ready, leadership away,
// load balancers given time to notice, no new connections, requests under way
// answered, node closed.
func (p *process) stop(n *node.Node, graceful bool) error {
	done := make(chan struct{})
	defer close(done)
	go func() {
		for {
			select {
			case sig := <-p.signals:
				if p.again == nil || p.signalled.Swap(true) {
					p.exitAtOnce(sig)
				}
				p.log.Info("stopping; the node does not start over", "signal", sig.String())
			case <-done:
				return
			}
		}
	}()
	if graceful {
		noticed := time.After(p.settings.ShutdownDelay)
		ctx, cancel := context.WithTimeout(context.Background(), p.settings.ShutdownDelay+p.settings.ShutdownTimeout)
		n.PrepareStop(ctx)
		cancel()
		select {
		case <-noticed:
		case <-n.Failure():
		}
	}
	// What came before takes nothing from the time of the requests under way.
	ctx, cancel := context.WithTimeout(context.Background(), p.settings.ShutdownTimeout)
	defer cancel()
	var errs []error
	if err := p.web.Shutdown(ctx); err != nil {
		errs = append(errs, fmt.Errorf("requests did not end within %v: %w", p.settings.ShutdownTimeout, err), p.web.Close())
	}
	if p.open != nil {
		p.stopKeyWatch()
	}
	p.stopDerived()
	p.stopCaches()
	p.stopSearch()
	errs = append(errs, n.Stop(ctx))
	if err := errors.Join(errs...); err != nil {
		return &exitcode.Error{Code: exitError, Err: err}
	}
	return nil
}

// exitAtOnce is the answer to a second signal.
func (p *process) exitAtOnce(sig os.Signal) {
	p.log.Error("ended at once by a second signal", "signal", sig.String())
	p.exit()
}

// warnAboutExposure says once what protects this node and what does not.
func (p *process) warnAboutExposure(listening net.Addr) {
	if !p.settings.AuthEnabled && p.userCheck(false) == nil {
		p.log.Warn("authentication is off: whoever reaches the HTTP port may read and write", "http_addr", listening.String())
	}
	if !p.settings.AuthEnabled && p.settings.RootAPIKey != "" {
		p.log.Warn("the root API key protects nothing, because auth-enabled is false: remove that setting")
	}
	if !p.settings.AuthEnabled && (p.settings.HostNames(listening) == nil || slices.Contains(p.settings.AllowedHosts, "*")) {
		p.log.Warn("the node answers to every host name without authentication, so a web page can reach it through a visitor's browser (DNS rebinding): list its names in allowed-hosts, such as localhost", "http_addr", listening.String())
	}
	if a, ok := listening.(*net.TCPAddr); ok && !a.IP.IsLoopback() && p.settings.HTTPCertificate == nil {
		p.log.Warn("HTTP is not encrypted and can be reached from other machines: keys and claims can be read on the way, unless a proxy or tunnel in front encrypts (http-tls-cert, http-tls-key)", "http_addr", listening.String())
	}
	if dir := p.settings.Node.DataDir; p.private == nil && localnode.HoldsKeys(dir) {
		p.log.Warn("the data directory holds the signing keys of a private memory, so whoever reads it can sign as its agents: move them to the keyring of those agents, who need them to correct their claims through this server",
			"folder", localnode.Keyring(dir))
	}
	if p.settings.AcceptV1 {
		p.log.Warn("signatures of version 1 are accepted: they do not cover the object of a claim")
	}
}
