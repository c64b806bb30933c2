package settings

import (
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"time"

	"github.com/stemedb/stemedb/api"
	"github.com/stemedb/stemedb/cmd/stemedb/otlp"
	"github.com/stemedb/stemedb/guard/defense"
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
		{"Node and cluster", placeSettings(d)},
		{"Security", trustSettings()},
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

// placeSettings say where the node keeps its data, listens, and finds others.
func placeSettings(d node.Config) []Setting {
	return []Setting{
		{Name: "data-dir", Kind: Path, set: text(func(s *Server) *string { return &s.Node.DataDir }),
			Help: "Folder for all data of the node. Only one process at a time may use it. Required."},
		{Name: "node-id", Kind: Name, set: text(func(s *Server) *string { return &s.Node.NodeID }),
			Help: "Permanent name of the node in the cluster. Default: the name in the data directory, else a random one that the first start makes."},
		{Name: "http-addr", Default: "127.0.0.1:18180", Kind: Address, set: text(func(s *Server) *string { return &s.HTTPAddr }),
			Help: "Address of the HTTP API."},
		{Name: "cluster-addr", Default: d.ClusterAddr, Kind: Address, set: text(func(s *Server) *string { return &s.Node.ClusterAddr }),
			Help: "Address for connections from other nodes (Raft and RPC)."},
		{Name: "gossip-addr", Default: d.GossipAddr, Kind: Address, set: text(func(s *Server) *string { return &s.Node.GossipAddr }),
			Help: "Address for gossip, TCP and UDP."},
		{Name: "advertise-addr", Kind: Host, set: text(func(s *Server) *string { return &s.Node.AdvertiseHost }),
			Help: "Host under which the other nodes reach this one, for all its ports. Default: the host of cluster-addr. Required if that is a wildcard."},
		{Name: "join", Kind: List, set: list(func(s *Server) *[]string { return &s.Node.Join }),
			Help: fmt.Sprintf("Comma-separated node-to-node addresses (host or host:port, default port %d) of the nodes that may form the cluster. May include this node. A DNS name stands for all its addresses.", node.DefaultClusterPort)},
		{Name: "bootstrap-expect", Kind: Number, set: setBootstrapExpect,
			Help: "Number of nodes that form a new cluster once they see each other and none has data. 0: only join. Default: 1 without join, else 0. A node that has data or finds a cluster ignores this, so the same command line works for every start."},
		{Name: "restore-from", Kind: Path, set: text(func(s *Server) *string { return &s.Node.RestoreFrom }),
			Help: "Backup that the first start restores, a folder or s3://BUCKET/PREFIX/NAME, as a new cluster of one node that the others join (docs/operate/backup.md). A node that has data or finds a cluster ignores this. Others never form an empty cluster."},
		{Name: "restore-node", Kind: Name, set: text(func(s *Server) *string { return &s.Node.RestoreNode }),
			Help: "The node-id of the one node that restores restore-from. The others wait for it and join. The same on every node. Required with restore-from and join."},
		{Name: "non-voter", Default: "false", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.Node.NonVoter }),
			Help: "Makes the node a permanent read replica: it holds all data, serves reads and forwards writes, but never votes."},
		{Name: "autopilot-stabilization-time", Default: d.Stabilization.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.Stabilization }),
			Help: "How long a new node must be healthy before the leader makes it a voter. The setting of the leader counts, as with the next two."},
		{Name: "autopilot-dead-after", Default: d.DeadAfter.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.DeadAfter }),
			Help: "How long a member must be gone before the leader removes it. Use hours, because a removed node only returns by `stemectl cluster join`. 0: never."},
		{Name: "autopilot-min-quorum", Default: strconv.Itoa(d.MinQuorum), Kind: Number,
			set:  func(s *Server, v string) (err error) { s.Node.MinQuorum, err = strconv.Atoi(v); return err },
			Help: "The leader removes no dead member if fewer voters than this would remain."},
		{Name: "format-raise-after", Default: d.FormatRaiseAfter.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.FormatRaiseAfter }),
			Help: "How long after the last member was upgraded the leader switches the cluster to the newer command format. Until then nodes can return to the previous version. 0: only `stemectl cluster raise-format` switches. Each node counts from its own start at the earliest."},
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

// trustSettings say who may reach the node and what it accepts.
func trustSettings() []Setting {
	return []Setting{
		{Name: "allow-insecure", Default: "false", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.AllowInsecure }),
			Help: "Allows listening beyond loopback without protection. With authentication off, whoever reaches the HTTP port may then read and write."},
		{Name: "auth-enabled", Default: "false", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.AuthEnabled }),
			Help: "Requires an API key for every request except probes (docs/operate/auth.md). The same on every node."},
		{Name: "auth-open-docs", Default: "false", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.AuthOpenDocs }),
			Help: "Serves /docs and /openapi.json without a key."},
		{Name: "auth-open-metrics", Default: "false", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.AuthOpenMetrics }),
			Help: "Serves /metrics without a key."},
		{Name: "root-api-key", Kind: Text, Secret: true, set: text(func(s *Server) *string { return &s.RootAPIKey }),
			Help: "Secret of the first admin key, which a node creates if the cluster has no key named root. It has no effect later: rotate or revoke that key instead. `openssl rand -hex 32` makes one."},
		{Name: "root-api-key-file", Kind: Path, set: text(func(s *Server) *string { return &s.RootAPIKeyFile }),
			Help: "File with the root API key. Safer than root-api-key, because other users of the machine can see flags."},
		{Name: "accept-v1-signatures", Default: "false", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.AcceptV1 }),
			Help: "Accepts legacy signatures, which do not cover the object (docs/reference/signing.md). Every answer marks them."},
		{Name: "audit-enabled", Default: "true", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.AuditEnabled }),
			Help: "Records reads that name an agent in X-Agent-Id or come with an API key (/v1/audit/queries)."},
		{Name: "audit-max-entries", Default: "100000", Kind: Number,
			set: func(s *Server, v string) (err error) {
				s.AuditMaxEntries, err = strconv.Atoi(v)
				if err == nil && s.AuditMaxEntries < 1 {
					err = errors.New("at least 1 is possible")
				}
				return err
			},
			Help: "Number of reads that the audit of a node keeps. The oldest are dropped first."},
		{Name: "meter-enabled", Kind: Boolean, set: follows(func(s *Server) **bool { return &s.meter }),
			Help: "Limits agents, API keys and addresses to a quota an hour (docs/operate/quotas.md). Default: as auth-enabled."},
		{Name: "admission-enabled", Kind: Boolean, set: follows(func(s *Server) **bool { return &s.admission }),
			Help: "Charges the first claims of new, untrusted agents to the API key that sends them, or without authentication requires a proof of work (docs/operate/quotas.md). Default: as auth-enabled."},
		{Name: "breakers-enabled", Kind: Boolean, set: follows(func(s *Server) **bool { return &s.breakers }),
			Help: "Temporarily blocks senders whose requests keep failing (docs/operate/quotas.md). Default: as auth-enabled."},
		{Name: "defense", Default: "quarantine", Kind: DefenseMode,
			set:  func(s *Server, v string) (err error) { s.Defense.Mode, err = defense.ParseMode(v); return err },
			Help: "Content defence (docs/operate/defense.md). quarantine: suspicious claims stay out of answers until they are reviewed; flag: they are only marked; off: nothing is checked. The same on every node."},
		{Name: "defense-patterns-file", Kind: Path, set: text(func(s *Server) *string { return &s.DefensePatternsFile }),
			Help: "YAML file with additional patterns for the content defence (docs/operate/defense.md)."},
		{Name: "http-tls-cert", Kind: Path, set: text(func(s *Server) *string { return &s.HTTPTLSCert }),
			Help: "Certificate (PEM, with its chain) for HTTPS. Needs http-tls-key. `stemedb certs` makes one. Without it, HTTP is not encrypted. Changed files take effect without a restart."},
		{Name: "http-tls-key", Kind: Path, set: text(func(s *Server) *string { return &s.HTTPTLSKey }),
			Help: "Private key of http-tls-cert (PEM)."},
		{Name: "allowed-hosts", Kind: List, set: list(func(s *Server) *[]string { return &s.AllowedHosts }),
			Help: "Comma-separated host names (stemedb.test), without ports, that the node answers to besides localhost and loopback addresses. `*`: any. Health probes accept any name. Default: none for a node on loopback without authentication, and any for other nodes."},
		{Name: "allowed-origins", Kind: List, set: list(func(s *Server) *[]string { return &s.AllowedOrigins }),
			Help: "Comma-separated origins (https://app.example.com) whose pages may use the API from a browser. `*`: any. Default: none."},
		{Name: "trusted-proxies", Kind: List, set: setTrustedProxies,
			Help: "Comma-separated addresses or networks (10.0.0.0/24) of proxies in front of the HTTP port. Limits and logs then use the client address that they give in X-Forwarded-For, which is ignored from anybody else. Default: none."},
		{Name: "tls-cert", Kind: Path, set: text(func(s *Server) *string { return &s.TLSCert }),
			Help: "Certificate of the node (PEM) for TLS between nodes. Needs tls-key and tls-ca. `stemedb certs` makes them. Changed files take effect without a restart."},
		{Name: "tls-key", Kind: Path, set: text(func(s *Server) *string { return &s.TLSKey }),
			Help: "Private key of tls-cert (PEM)."},
		{Name: "tls-ca", Kind: Path, set: text(func(s *Server) *string { return &s.TLSCA }),
			Help: "Authority that signs the certificates of all nodes (PEM). Whoever has one of its certificates counts as a node, so it must sign nothing else: never use a public authority. Read at the start only."},
		{Name: "gossip-key", Kind: Key, Secret: true, set: text(func(s *Server) *string { return &s.GossipKey }),
			Help: "Key of 16, 24 or 32 bytes that encrypts gossip (AES-GCM). The same on every node. `openssl rand -hex 32` makes one. To change it node by node, list several, separated by commas or line breaks: the first encrypts, and all decrypt (docs/operate/security.md)."},
		{Name: "gossip-key-file", Kind: Path, set: text(func(s *Server) *string { return &s.GossipKeyFile }),
			Help: "File with the gossip key. Safer than gossip-key, because other users of the machine can see flags."},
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
		f, err := strconv.ParseFloat(v, 64)
		if err == nil && !(f >= 0 && f <= 1) {
			err = errors.New("0 to 1 is possible")
		}
		*field(s) = f
		return err
	}
}

func logSettings() []Setting {
	return []Setting{
		{Name: "log-level", Default: "info", Kind: Level, set: func(s *Server, v string) error { return s.LogLevel.UnmarshalText([]byte(v)) },
			Help: "Lowest level that is logged. Administrators can change it at run time (`stemectl log-level`)."},
		{Name: "log-format", Default: "json", Kind: Format, set: oneOf(func(s *Server) *string { return &s.LogFormat }, "json", "text"),
			Help: "Format of the log lines on standard error."},
		{Name: "access-log", Default: "true", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.AccessLog }),
			Help: "Logs a line for each HTTP request. Metrics count every request either way."},
		{Name: "access-log-ratio", Default: "1", Kind: Ratio, set: ratio(func(s *Server) *float64 { return &s.AccessLogRatio }),
			Help: "Fraction of the requests that the access log shows, chosen at random."},
		{Name: "otlp-endpoint", Kind: URL,
			set: func(s *Server, v string) error {
				s.OTLPEndpoint = v
				if v == "" {
					return nil
				}
				return otlp.Check(v)
			},
			Help: "Base URL of an OpenTelemetry collector for traces (OTLP over HTTP, such as `http://localhost:4318`; docs/operate/monitoring.md). Default: no traces."},
		{Name: "otlp-headers", Kind: Text, Secret: true, set: text(func(s *Server) *string { return &s.otlpHeaders }),
			Help: "Headers for the collector, as `name=value,name=value`. Encode a comma or `%` in a value in percent encoding."},
		{Name: "otlp-headers-file", Kind: Path, set: text(func(s *Server) *string { return &s.otlpHeadersFile }),
			Help: "File with the headers for the collector. Safer than otlp-headers, because other users of the machine can see flags."},
		{Name: "otlp-ca", Kind: Path, set: text(func(s *Server) *string { return &s.OTLPCA }),
			Help: "Authorities (PEM) for the certificate of the collector. Default: those of the system."},
		{Name: "otlp-service-name", Kind: Name, set: text(func(s *Server) *string { return &s.OTLPServiceName }),
			Help: "Name of the service in traces. Default: `OTEL_SERVICE_NAME`, else stemedb."},
		{Name: "trace-ratio", Default: "1", Kind: Ratio, set: ratio(func(s *Server) *float64 { return &s.TraceRatio }),
			Help: "Fraction of the requests that are traced. Requests that are already part of a trace follow that trace."},
	}
}

func raftSettings(d node.Config) []Setting {
	return []Setting{
		{Name: "raft-heartbeat-timeout", Default: d.HeartbeatTimeout.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.HeartbeatTimeout }),
			Help: "How long a follower waits for the leader before it starts an election: up to three times this, or three tenths if the process of the leader has visibly ended. A shorter time fails over faster, but causes needless elections on busy machines. 100ms to 1m."},
		{Name: "raft-election-timeout", Default: d.ElectionTimeout.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.ElectionTimeout }),
			Help: "How long a candidate waits for votes before it tries again. At least raft-heartbeat-timeout."},
		{Name: "raft-leader-lease", Default: d.LeaderLease.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.LeaderLease }),
			Help: "How long a leader that cannot reach a quorum remains leader. At most raft-heartbeat-timeout."},
		{Name: "raft-commit-interval", Default: d.CommitInterval.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.CommitInterval }),
			Help: "How soon followers learn of the last commit if no further write follows."},
		{Name: "snapshot-interval", Default: d.SnapshotInterval.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.SnapshotInterval }),
			Help: "How often the node checks whether a snapshot is due."},
		{Name: "snapshot-threshold", Default: strconv.FormatUint(d.SnapshotThreshold, 10), Kind: Number, set: unsigned(func(s *Server) *uint64 { return &s.Node.SnapshotThreshold }),
			Help: "Number of log entries after which a snapshot is due. Snapshots allow the log to be truncated. They cost hard links, not a copy."},
		{Name: "trailing-logs", Default: strconv.FormatUint(d.TrailingLogs, 10), Kind: Number, set: unsigned(func(s *Server) *uint64 { return &s.Node.TrailingLogs }),
			Help: "Log entries that remain after a snapshot, so that a node that was away briefly needs no snapshot. log-bytes may reduce them."},
		{Name: "log-bytes", Default: strconv.FormatUint(d.LogBytes, 10), Kind: Bytes, set: unsigned(func(s *Server) *uint64 { return &s.Node.LogBytes }),
			Help: "Approximate maximum size of the Raft log. A snapshot is due when the entries since the last one take half of it, and the entries that remain after a snapshot take at most the other half, whatever snapshot-threshold and trailing-logs say. What is written within snapshot-interval comes on top. 0: only the number of entries counts."},
		{Name: "log-store", Default: d.LogStore, Kind: Text, set: text(func(s *Server) *string { return &s.Node.LogStore }),
			Help: "Storage of the Raft log: `wal`, append-only segments, or `boltdb`, one bbolt file (docs/operate/operations.md). Empty: the log that the data directory holds, and `wal` for a new one. If it is set, a node with a log of the other kind does not start; `stemedb convert-log` converts it."},
		{Name: "log-compact-percent", Default: strconv.Itoa(d.LogCompactPercent), Kind: Number,
			set:  func(s *Server, v string) (err error) { s.Node.LogCompactPercent, err = strconv.Atoi(v); return err },
			Help: "Compacts the file of the Raft log at each start if more than this percentage of it is free. 0: never. The start waits for the copy, which needs free disk space, and later entries need the space again. Has no effect on a `wal` log."},
	}
}

func backupSettings(d node.Config) []Setting {
	return []Setting{
		{Name: "backup-url", Kind: Text, set: text(func(s *Server) *string { return &s.BackupURL }),
			Help: "Where the leader stores scheduled full backups: a folder, or `s3://BUCKET/PREFIX` (docs/operate/backup.md). The same on every node. Endpoint, region and credentials for S3 come from the usual variables (`AWS_ENDPOINT_URL`, `AWS_REGION`, `AWS_ACCESS_KEY_ID`, …). Default: no scheduled backups."},
		{Name: "backup-interval", Default: d.Backups.Interval.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.Backups.Interval }),
			Help: "Time between scheduled backups. Skipped if nothing has changed since the last one."},
		{Name: "backup-keep", Default: strconv.Itoa(d.Backups.Keep), Kind: Number,
			set:  func(s *Server, v string) (err error) { s.Node.Backups.Keep, err = strconv.Atoi(v); return err },
			Help: "Number of full backups of this cluster to keep. Older ones are removed after each new one."},
		{Name: "backup-keep-within", Default: d.Backups.KeepWithin.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.Backups.KeepWithin }),
			Help: "Also keeps all backups that are younger than this."},
		{Name: "backup-age-recipients", Kind: List, set: list(func(s *Server) *[]string { return &s.backupRecipients }),
			Help: "Comma-separated age recipients (age1…) that can decrypt scheduled backups. The nodes cannot. Default: no encryption."},
		{Name: "backup-allow-unencrypted", Default: "false", Kind: Boolean, set: boolean(func(s *Server) *bool { return &s.backupAllowUnencrypted }),
			Help: "Without backup-age-recipients, writes backups even into a folder or bucket that holds encrypted ones. By default such backups fail."},
		{Name: "backup-age-identity-file", Kind: Path, set: text(func(s *Server) *string { return &s.backupIdentityFile }),
			Help: "File with the age identities (AGE-SECRET-KEY-1…) that decrypt a backup, for restore-from and `stemedb restore`."},
		{Name: "backup-rate", Default: strconv.FormatInt(d.BackupRate, 10), Kind: Bytes,
			set: func(s *Server, v string) (err error) {
				s.Node.BackupRate, err = strconv.ParseInt(v, 10, 64)
				return err
			},
			Help: "Maximum speed, in bytes a second, at which a running node reads its state or log for a backup, so that writes need not wait. 0: no limit."},
	}
}

func limitSettings(d node.Config) []Setting {
	return []Setting{
		{Name: "write-timeout", Default: d.WriteTimeout.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.WriteTimeout }),
			Help: fmt.Sprintf("Time limit of a write. If it passes after the write was proposed, the answer is outcome_unknown. At most %v.", maxWait)},
		{Name: "read-timeout", Default: d.ReadTimeout.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.ReadTimeout }),
			Help: fmt.Sprintf("Time limit for a read to reach its consistency. At most %v.", maxWait)},
		{Name: "sync-interval", Default: d.SyncInterval.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.SyncInterval }),
			Help: "How often nodes report their applied index and digest to each other."},
		{Name: "trust-interval", Default: d.TrustInterval.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.TrustInterval }),
			Help: "How often the leader checks for new gold labels, endorsements and seeds, and recomputes the trust in agents."},
		{Name: "truth-interval", Default: d.TruthInterval.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.TruthInterval }),
			Help: "How often the leader checks whether the model of the truth lens has to be learnt again."},
		{Name: "max-queued-claims", Default: strconv.Itoa(d.MaxQueuedClaims), Kind: Number,
			set:  func(s *Server, v string) (err error) { s.Node.MaxQueuedClaims, err = strconv.Atoi(v); return err },
			Help: "Claims that may wait for a log entry on this node. More are refused as overloaded."},
		{Name: "cache-bytes", Default: strconv.FormatInt(d.CacheBytes, 10), Kind: Bytes,
			set: func(s *Server, v string) (err error) {
				s.Node.CacheBytes, err = strconv.ParseInt(v, 10, 64)
				return err
			},
			Help: "Memory for the caches of the index: an eighth, up to 1 GiB, for recently written keys, the rest for blocks."},
		{Name: "memtable-bytes", Default: strconv.FormatUint(d.MemTableBytes, 10), Kind: Bytes, set: unsigned(func(s *Server) *uint64 { return &s.Node.MemTableBytes }),
			Help: "Data that the index collects in memory before it writes it to disk. This bounds what a restart replays from the log."},
		{Name: "disk-timeout", Default: d.DiskTimeout.String(), Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.Node.DiskTimeout }),
			Help: "Time after which a write to the data directory counts as hung. The node then answers 503, disconnects so that another one can lead, and returns when writes complete. If it is too short, busy disks cause elections or cost the quorum; if it is too long, a hung leader blocks writes for that time. At least 100ms. 0: never."},
		{Name: "min-free-disk", Default: strconv.FormatUint(d.MinFreeDisk, 10), Kind: Bytes, set: unsigned(func(s *Server) *uint64 { return &s.Node.MinFreeDisk }),
			Help: "Minimum free space on the file system of the data directory. A leader with less hands over, or refuses writes. Writes are also refused while fewer than a majority of the voters have it, and accepted again when a quarter more is free. Keep it well above what is written until somebody reacts. 0: no minimum; a full disk then takes the node out of the cluster."},
		{Name: "http-max-connections", Default: strconv.Itoa(api.DefaultMaxConnections), Kind: Number,
			set: func(s *Server, v string) (err error) {
				s.MaxConnections, err = strconv.Atoi(v)
				if err == nil && s.MaxConnections < 1 {
					err = errors.New("at least 1 is possible")
				}
				return err
			},
			Help: "Maximum number of open HTTP connections, each about 50 KiB with TLS. A further one replaces the connection that has been idle longest; if none is idle, it is closed itself."},
		{Name: "shutdown-timeout", Default: "15s", Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.ShutdownTimeout }),
			Help: "Time limit for handing leadership over and finishing requests when the node stops. shutdown-delay comes on top."},
		{Name: "shutdown-delay", Default: "0s", Kind: Duration, set: duration(func(s *Server) *time.Duration { return &s.ShutdownDelay }),
			Help: "How long a stopping node keeps serving, while /readyz already fails, before it closes its HTTP port. Use two check intervals of the load balancer. At most 1m."},
	}
}
