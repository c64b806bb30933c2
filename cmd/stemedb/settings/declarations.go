package settings

import (
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"time"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/cmd/stemedb/otlp"
	"github.com/stemedb/stemedb/guard/defense"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/node"
)

// group is a section of the documentation.
type group struct {
	title    string
	settings []Setting
}

func groups() []group {
	d := node.DefaultConfig()
	return []group{
		{"Node and cluster", nodeSettings(d)},
		{"Answers", answerSettings()},
		{"Security", securitySettings()},
		{"Single sign-on", openIDSettings()},
		{"Logs and traces", logSettings()},
		{"Raft", raftSettings(d)},
		{"Backups", backupSettings(d)},
		{"Search", searchSettings()},
		{"Timeouts and resources", limitSettings(d)},
	}
}

// All returns every setting, in the order of the documentation.
func All() []Setting {
	var all []Setting
	for _, g := range groups() {
		all = append(all, g.settings...)
	}
	return all
}

// nodeSettings say where the node keeps its data, listens, and finds others.
func nodeSettings(d node.Config) []Setting {
	return []Setting{
		{Name: "data-dir", Kind: Path, set: text(func(s *Server) *string { return &s.Node.DataDir }),
			Help: "Directory for all of the node's data. Required."},
		{Name: "node-id", Kind: Name, set: text(func(s *Server) *string { return &s.Node.NodeID }),
			Help: "Permanent name of the node. Default: the stored name, or a random one at the first start."},
		{Name: "http-addr", Default: "127.0.0.1:18180", Kind: Address, set: text(func(s *Server) *string { return &s.HTTPAddr }),
			Help: "Address of the HTTP API."},
		{Name: "cluster-addr", Default: d.ClusterAddr, Kind: Address, set: text(func(s *Server) *string { return &s.Node.ClusterAddr }),
			Help: "Address for connections from other nodes (Raft and RPC)."},
		{Name: "gossip-addr", Default: d.GossipAddr, Kind: Address, set: text(func(s *Server) *string { return &s.Node.GossipAddr }),
			Help: "Address for gossip, TCP and UDP."},
		{Name: "advertise-addr", Kind: Host, set: text(func(s *Server) *string { return &s.Node.AdvertiseHost }),
			Help: "Host at which other nodes reach this one. Default: the host of cluster-addr. Required if that is a wildcard."},
		{Name: "join", Kind: List, set: list(func(s *Server) *[]string { return &s.Node.Join }),
			Help: fmt.Sprintf("Cluster addresses (host or host:port, default port %d) of the nodes, which may include this one. A DNS name stands for all its addresses.", node.DefaultClusterPort)},
		{Name: "bootstrap-expect", Kind: Number, set: setBootstrapExpect,
			Help: "Number of nodes that bootstrap a new cluster. If more than 1, they first wait up to 30 s for silent join addresses. Ignored if the node has data or finds a cluster. 0 only joins. Default: 1 without join, otherwise 0."},
		{Name: "restore-from", Kind: Path, set: text(func(s *Server) *string { return &s.Node.RestoreFrom }),
			Help: "Backup (a folder or s3://BUCKET/PREFIX/NAME) to restore as a new cluster, instead of bootstrapping an empty one. Ignored if the node has data or finds a cluster."},
		{Name: "restore-node", Kind: Name, set: text(func(s *Server) *string { return &s.Node.RestoreNode }),
			Help: "The node-id of the node that performs the restore; the others wait and join it. Required on every node if both restore-from and join are set."},
		{Name: "apply-api-key-changes", Kind: Boolean, set: optionalBoolean(func(s *Server) **bool { return &s.Node.ApplyAPIKeyChanges }),
			Help: "Whether restore-from and `stemedb restore` apply the later changes of API keys, rotations included. Default: they apply revocations and narrowings, and stop if a key was rotated or no admin key would remain."},
		{Name: "accept-erasures", Kind: List, set: list(func(s *Server) *[]string { return &s.Node.AcceptErasures }),
			Help: "Ids of other clusters whose erasures restore-from and `stemedb restore` apply, such as one that was restored from the same backup before."},
		{Name: "skip-erasures", Kind: List, set: list(func(s *Server) *[]string { return &s.Node.SkipErasures }),
			Help: "Ids of other clusters, and names of unreadable backups, whose erasures restore-from and `stemedb restore` leave out. The word staging is only for a cluster that is itself a copy, never for production: it marks the cluster as one, and leaves out the erasures of all such copies."},
		{Name: "non-voter", Default: "false", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.Node.NonVoter }),
			Help: "Makes the node a permanent read replica, which holds all data but never votes."},
		{Name: "autopilot-stabilization-time", Default: d.Stabilization.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.Stabilization }),
			Help: "How long a new node must be healthy before it becomes a voter. The leader's autopilot settings apply."},
		{Name: "autopilot-dead-after", Default: d.DeadAfter.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.DeadAfter }),
			Help: "How long a member must be gone before it is removed; 0 means never. Use hours, because only `stemectl cluster join` brings it back."},
		{Name: "autopilot-min-quorum", Default: strconv.Itoa(d.MinQuorum), Kind: Number,
			set:  func(s *Server, v string) (err error) { s.Node.MinQuorum, err = strconv.Atoi(v); return err },
			Help: "Dead members are not removed if fewer voters than this would remain."},
		{Name: "format-raise-after", Default: d.FormatRaiseAfter.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.FormatRaiseAfter }),
			Help: "Time from the last member's upgrade until the leader raises the cluster version (command format), which prevents a downgrade. A restart of the leader restarts the wait. 0 leaves it to `stemectl cluster raise-format`."},
	}
}

// setBootstrapExpect leaves the number open if there is no value: the default
// depends on join.
func setBootstrapExpect(s *Server, v string) error {
	s.bootstrapByJoin = v == ""
	if s.bootstrapByJoin {
		return nil
	}
	n, err := strconv.Atoi(v)
	s.Node.BootstrapExpect = n
	return err
}

// answerSettings say how claims are weighed.
func answerSettings() []Setting {
	return []Setting{
		{Name: "default-decay", Default: "hearsay", Kind: DecayMode,
			set: func(s *Server, v string) error {
				s.AgeByClass = v == "class"
				if !s.AgeByClass && v != "hearsay" {
					return errors.New("use hearsay or class")
				}
				return nil
			},
			Help: "Which claims age if neither the request nor the predicate's schema has a decay. With hearsay, only Community and Anecdotal claims that were not imported do. With class, all but Regulatory claims do, as in version 0.3. Use the same value on every node."},
	}
}

// securitySettings say who may reach the node and what it accepts.
func securitySettings() []Setting {
	return []Setting{
		{Name: "allow-insecure", Default: "false", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.AllowInsecure }),
			Help: "Lets ports without protection listen beyond loopback, and serve other users of the machine. Without authentication, anybody who reaches the HTTP port can then read and write."},
		{Name: "auth-enabled", Kind: Boolean, set: follows(func(s *Server) **bool { return &s.auth }),
			Help: "Requires an API key for every request except probes, and enforces its role (RBAC). Default: true with a root key. With neither, a node exits if its database has API keys."},
		{Name: "auth-open-docs", Default: "false", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.AuthOpenDocs }),
			Help: "Serves /docs and /openapi.json without an API key."},
		{Name: "auth-open-metrics", Default: "false", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.AuthOpenMetrics }),
			Help: "Serves /metrics without an API key."},
		{Name: "root-api-key", Kind: Text, Secret: true, set: text(func(s *Server) *string { return &s.RootAPIKey }),
			Help: "Secret of the first admin API key, such as the output of `openssl rand -hex 32`. It switches authentication on, and does not replace a key named root that exists."},
		{Name: "root-api-key-file", Kind: Path, set: text(func(s *Server) *string { return &s.RootAPIKeyFile }),
			Help: "File that holds root-api-key."},
		{Name: "accept-v1-signatures", Default: "false", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.AcceptV1 }),
			Help: "Accepts legacy signatures, which do not cover the object (docs/reference/signing.md)."},
		{Name: "audit-enabled", Default: "true", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.AuditEnabled }),
			Help: "Keeps an audit log of reads that carry an API key or X-Agent-Id."},
		{Name: "audit-file", Kind: Path, set: text(func(s *Server) *string { return &s.AuditFile }),
			Help: "File to which audited reads are also appended as JSON lines, or - for standard output. Erasures do not reach it."},
		{Name: "audit-max-entries", Default: "100000", Kind: Number,
			set: func(s *Server, v string) (err error) {
				s.AuditMaxEntries, err = strconv.Atoi(v)
				if err == nil && s.AuditMaxEntries < 1 {
					err = errors.New("at least 1 is possible")
				}
				return err
			},
			Help: "Number of recent reads that each node keeps in its audit log."},
		{Name: "meter-enabled", Kind: Boolean, set: follows(func(s *Server) **bool { return &s.meter }),
			Help: "Enforces hourly quotas (docs/operate/quotas.md). Default: the value of auth-enabled."},
		{Name: "admission-enabled", Kind: Boolean, set: follows(func(s *Server) **bool { return &s.admission }),
			Help: "Charges a new agent's first claims to its API key or, without authentication, requires a proof of work. Default: the value of auth-enabled."},
		{Name: "breakers-enabled", Kind: Boolean, set: follows(func(s *Server) **bool { return &s.breakers }),
			Help: "Temporarily blocks senders whose requests keep failing. Default: the value of auth-enabled."},
		{Name: "defense", Default: "quarantine", Kind: DefenseMode,
			set:  func(s *Server, v string) (err error) { s.Defense.Mode, err = defense.ParseMode(v); return err },
			Help: "Mode of the content defence (docs/operate/defense.md): quarantine hides suspicious claims until they are reviewed, and flag only marks them. Use the same value on every node."},
		{Name: "defense-patterns-file", Kind: Path, set: text(func(s *Server) *string { return &s.DefensePatternsFile }),
			Help: "YAML file with additional patterns for the content defence."},
		{Name: "http-tls-cert", Kind: Path, set: text(func(s *Server) *string { return &s.HTTPTLSCert }),
			Help: "Certificate chain (PEM) that enables HTTPS. It is reloaded when the file changes."},
		{Name: "http-tls-key", Kind: Path, set: text(func(s *Server) *string { return &s.HTTPTLSKey }),
			Help: "Private key of http-tls-cert (PEM)."},
		{Name: "allowed-hosts", Kind: List, set: list(func(s *Server) *[]string { return &s.AllowedHosts }),
			Help: "Host names, without ports, that the node answers to in addition to loopback names; `*` allows any. Default: none on loopback without authentication, otherwise any."},
		{Name: "allowed-origins", Kind: List, set: list(func(s *Server) *[]string { return &s.AllowedOrigins }),
			Help: "Origins (https://app.example.com) that may use the API from a browser; `*` allows any."},
		{Name: "trusted-proxies", Kind: List, set: setTrustedProxies,
			Help: "Addresses or networks (10.0.0.0/24) of proxies whose X-Forwarded-For header is used for quotas and logs."},
		{Name: "tls-cert", Kind: Path, set: text(func(s *Server) *string { return &s.TLSCert }),
			Help: "Certificate (PEM) for TLS between nodes, as made by `stemedb certs`. Needs tls-key and tls-ca. It is reloaded when the file changes."},
		{Name: "tls-key", Kind: Path, set: text(func(s *Server) *string { return &s.TLSKey }),
			Help: "Private key of tls-cert (PEM)."},
		{Name: "tls-ca", Kind: Path, set: text(func(s *Server) *string { return &s.TLSCA }),
			Help: "Certificate authority (CA) of the nodes, as PEM. It is read at startup and on SIGHUP. Any certificate that it signs counts as a node, so never use a public CA."},
		{Name: "gossip-key", Kind: Key, Secret: true, set: text(func(s *Server) *string { return &s.GossipKey }),
			Help: "Shared key of 16, 24 or 32 bytes that encrypts gossip. To rotate it, list several: the first encrypts, and all decrypt."},
		{Name: "gossip-key-file", Kind: Path, set: text(func(s *Server) *string { return &s.GossipKeyFile }),
			Help: "File that holds gossip-key."},
	}
}

// setTrustedProxies reads networks; an address is the network of itself. A
// network of everything is refused: any client could then name any address.
func setTrustedProxies(s *Server, v string) error {
	var items []string
	if err := list(func(*Server) *[]string { return &items })(s, v); err != nil {
		return err
	}
	s.TrustedProxies = nil
	for _, item := range items {
		prefix, err := netip.ParsePrefix(item)
		if err != nil {
			addr, addrErr := netip.ParseAddr(item)
			switch {
			case addrErr != nil:
				return err
			case addr.Zone() != "":
				return fmt.Errorf("%s: leave the zone out", item)
			}
			prefix = netip.PrefixFrom(addr, addr.BitLen())
		}
		switch {
		case prefix.Bits() == 0:
			return fmt.Errorf("%s would trust everybody", item)
		case prefix.Addr().Is4In6():
			return fmt.Errorf("%s: write an IPv4 network as such", item)
		}
		s.TrustedProxies = append(s.TrustedProxies, prefix.Masked())
	}
	return nil
}

func ratio(field func(*Server) *float64) func(*Server, string) error {
	return func(s *Server, v string) error {
		f, err := cli.ParseShare(v)
		if err == nil && f < 0 {
			err = errors.New("0 to 1 is possible")
		}
		*field(s) = f
		return err
	}
}

func logSettings() []Setting {
	return []Setting{
		{Name: "log-level", Default: "info", Kind: Level, set: func(s *Server, v string) error { return s.LogLevel.UnmarshalText([]byte(v)) },
			Help: "Lowest level that is logged. `stemectl cluster log-level` changes it at run time."},
		{Name: "log-format", Default: "json", Kind: Format, set: oneOf(func(s *Server) *string { return &s.LogFormat }, "json", "text"),
			Help: "Format of the log lines on standard error."},
		{Name: "access-log", Default: "true", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.AccessLog }),
			Help: "Logs a line for each HTTP request."},
		{Name: "access-log-ratio", Default: "1", Kind: Ratio, set: ratio(func(s *Server) *float64 { return &s.AccessLogRatio }),
			Help: "Fraction of requests that the access log samples."},
		{Name: "otlp-endpoint", Kind: URL,
			set: func(s *Server, v string) error {
				s.OTLPEndpoint = v
				if v == "" {
					return nil
				}
				return otlp.Check(v)
			},
			Help: "OpenTelemetry collector that receives traces over HTTP, such as `http://localhost:4318`."},
		{Name: "otlp-headers", Kind: Text, Secret: true, set: text(func(s *Server) *string { return &s.otlpHeaders }),
			Help: "Headers for the collector, as `name=value,name=value`. Percent-encode commas and `%` in values."},
		{Name: "otlp-headers-file", Kind: Path, set: text(func(s *Server) *string { return &s.otlpHeadersFile }),
			Help: "File that holds otlp-headers."},
		{Name: "otlp-ca", Kind: Path, set: text(func(s *Server) *string { return &s.OTLPCA }),
			Help: "CA certificates (PEM) that verify the collector. Default: the system's."},
		{Name: "otlp-service-name", Kind: Name, set: text(func(s *Server) *string { return &s.OTLPServiceName }),
			Help: "Service name in traces. Default: `OTEL_SERVICE_NAME`, or stemedb."},
		{Name: "trace-ratio", Default: "1", Kind: Ratio, set: ratio(func(s *Server) *float64 { return &s.TraceRatio }),
			Help: "Fraction of requests that are traced, unless the caller's trace determines it."},
	}
}

func raftSettings(d node.Config) []Setting {
	return []Setting{
		{Name: "raft-heartbeat-timeout", Default: d.HeartbeatTimeout.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.HeartbeatTimeout }),
			Help: "A follower starts an election after up to three times this much silence, or after 30 % of it if the leader's process has ended. Short values cause needless elections on busy machines. From 100ms to 1m."},
		{Name: "raft-election-timeout", Default: d.ElectionTimeout.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.ElectionTimeout }),
			Help: "How long a candidate waits for votes before it tries again. At least raft-heartbeat-timeout."},
		{Name: "raft-leader-lease", Default: d.LeaderLease.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.LeaderLease }),
			Help: "How long a leader that cannot reach a quorum remains leader. At most raft-heartbeat-timeout."},
		{Name: "raft-commit-interval", Default: d.CommitInterval.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.CommitInterval }),
			Help: "How soon followers learn of a commit if no further write follows."},
		{Name: "snapshot-interval", Default: d.SnapshotInterval.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.SnapshotInterval }),
			Help: "How often the node checks whether a snapshot is due."},
		{Name: "snapshot-threshold", Default: strconv.FormatUint(d.SnapshotThreshold, 10), Kind: Number, set: unsigned(func(s *Server) *uint64 { return &s.Node.SnapshotThreshold }),
			Help: "Number of log entries after which the node takes a snapshot and truncates the log."},
		{Name: "trailing-logs", Default: strconv.FormatUint(d.TrailingLogs, 10), Kind: Number, set: unsigned(func(s *Server) *uint64 { return &s.Node.TrailingLogs }),
			Help: "Log entries kept after a snapshot, so that a briefly absent node can catch up from the log."},
		{Name: "log-bytes", Default: strconv.FormatUint(d.LogBytes, 10), Kind: Bytes, set: unsigned(func(s *Server) *uint64 { return &s.Node.LogBytes }),
			Help: "Approximate maximum size of the Raft log, checked every snapshot-interval. New entries and trailing entries may each take half of it, whatever snapshot-threshold and trailing-logs allow. The entries that the next log backup needs may take all of it. 0 means no limit."},
		{Name: "log-store", Default: d.LogStore, Kind: Text, set: text(func(s *Server) *string { return &s.Node.LogStore }),
			Help: "Storage of the Raft log, `boltdb` or `wal`. Default: the existing log, or `boltdb`. To change an existing log, run `stemedb convert-log` first."},
		{Name: "log-compact-percent", Default: strconv.Itoa(d.LogCompactPercent), Kind: Number,
			set:  func(s *Server, v string) (err error) { s.Node.LogCompactPercent, err = strconv.Atoi(v); return err },
			Help: "Compacts a `boltdb` log at startup if more than this percentage is free; 0 means never. This delays the start and needs space for a copy."},
	}
}

func backupSettings(d node.Config) []Setting {
	return []Setting{
		{Name: "backup-url", Kind: Text, set: text(func(s *Server) *string { return &s.BackupURL }),
			Help: "Folder or `s3://BUCKET/PREFIX` for scheduled backups (docs/operate/backup.md). Use the same value on every node. S3 is configured by the usual `AWS_` variables."},
		{Name: "backup-interval", Default: d.Backups.Interval.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.Backups.Interval }),
			Help: "Time between scheduled full backups. A backup is skipped if nothing has changed."},
		{Name: "backup-log-interval", Default: d.Backups.LogInterval.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.Backups.LogInterval }),
			Help: "Time between scheduled log backups, which allow point-in-time recovery. 0 takes none."},
		{Name: "backup-keep", Default: strconv.Itoa(d.Backups.Keep), Kind: Number,
			set:  func(s *Server, v string) (err error) { s.Node.Backups.Keep, err = strconv.Atoi(v); return err },
			Help: "Number of this cluster's full backups to keep. The extra ones that follow an erasure or stand in for a log backup do not count."},
		{Name: "backup-keep-within", Default: d.Backups.KeepWithin.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.Backups.KeepWithin }),
			Help: "Also keeps all backups younger than this."},
		{Name: "backup-age-recipients", Kind: List, set: list(func(s *Server) *[]string { return &s.backupRecipients }),
			Help: "The age recipients (age1…) for which scheduled backups are encrypted. Default: no encryption."},
		{Name: "backup-allow-unencrypted", Default: "false", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.backupAllowUnencrypted }),
			Help: "Allows unencrypted backups in a folder or bucket that holds encrypted ones."},
		{Name: "backup-age-identity-file", Kind: Path, set: text(func(s *Server) *string { return &s.backupIdentityFile }),
			Help: "File with the age identities that decrypt a backup for restore-from, `stemedb restore` and `stemedb purge`."},
		{Name: "backup-rate", Default: strconv.FormatInt(d.BackupRate, 10), Kind: Bytes,
			set: func(s *Server, v string) (err error) {
				s.Node.BackupRate, err = strconv.ParseInt(v, 10, 64)
				return err
			},
			Help: "Maximum bytes per second that a node reads for a backup, to protect writes. 0 means no limit."},
	}
}

func limitSettings(d node.Config) []Setting {
	return []Setting{
		{Name: "write-timeout", Default: d.WriteTimeout.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.WriteTimeout }),
			Help: fmt.Sprintf("Time limit for a write, or for each part of a large one, at most %v. A write that was already proposed then fails with outcome_unknown.", maxWait)},
		{Name: "read-timeout", Default: d.ReadTimeout.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.ReadTimeout }),
			Help: fmt.Sprintf("Time limit for a read to reach its consistency level, at most %v.", maxWait)},
		{Name: "sync-interval", Default: d.SyncInterval.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.SyncInterval }),
			Help: "How often nodes report their applied index and digest to each other."},
		{Name: "trust-interval", Default: d.TrustInterval.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.TrustInterval }),
			Help: "How often the leader checks whether to recompute trust."},
		{Name: "truth-interval", Default: d.TruthInterval.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.TruthInterval }),
			Help: "How often the leader checks whether to relearn the truth model."},
		{Name: "max-queued-claims", Default: strconv.Itoa(d.MaxQueuedClaims), Kind: Number,
			set:  func(s *Server, v string) (err error) { s.Node.MaxQueuedClaims, err = strconv.Atoi(v); return err },
			Help: "Number of claims that may wait for a log entry. Further ones are refused as overloaded."},
		{Name: "cache-bytes", Default: strconv.FormatInt(d.CacheBytes, 10), Kind: Bytes,
			set: func(s *Server, v string) (err error) {
				s.Node.CacheBytes, err = strconv.ParseInt(v, 10, 64)
				return err
			},
			Help: "Memory for caches. An eighth, up to 1 GiB, holds recently written keys. A quarter holds claims and a sixth answers, each up to 256 MiB. The rest holds blocks. The default is at most an eighth of the node's memory limit."},
		{Name: "memtable-bytes", Default: strconv.FormatUint(d.MemTableBytes, 10), Kind: Bytes, set: unsigned(func(s *Server) *uint64 { return &s.Node.MemTableBytes }),
			Help: "Data that the index buffers before writing it to disk. This bounds what a restart replays. The default is at most a sixteenth of the node's memory limit."},
		{Name: "disk-timeout", Default: d.DiskTimeout.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.DiskTimeout }),
			Help: "Time after which a disk write counts as hung, and the node stops serving until it completes. Short values cause elections on busy disks; long ones let a hung leader block writes. At least 100ms, or 0 for never."},
		{Name: "min-free-disk", Default: strconv.FormatUint(d.MinFreeDisk, 10), Kind: Bytes, set: unsigned(func(s *Server) *uint64 { return &s.Node.MinFreeDisk }),
			Help: "Writes are refused unless the leader and a majority of voters have this much free space, and resume once 25 % more is free. A leader with less first tries to hand over. 0 means no minimum."},
		{Name: "http-max-connections", Default: strconv.Itoa(httpapi.DefaultMaxConnections), Kind: Number,
			set: func(s *Server, v string) (err error) {
				s.MaxConnections, err = strconv.Atoi(v)
				if err == nil && s.MaxConnections < 1 {
					err = errors.New("at least 1 is possible")
				}
				return err
			},
			Help: "Maximum number of HTTP connections, each of which takes about 50 KiB with TLS. A further one replaces the longest idle one, or is refused. A low limit on open files lowers it."},
		{Name: "shutdown-timeout", Default: "15s", Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.ShutdownTimeout }),
			Help: "Time limit for handing over leadership and finishing requests, in addition to shutdown-delay."},
		{Name: "shutdown-delay", Default: "0s", Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.ShutdownDelay }),
			Help: "How long a stopping node keeps serving after /readyz starts to fail. Use two check intervals of the load balancer, at most 1m."},
	}
}
