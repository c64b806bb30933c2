package httpapi

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

func backupRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/cluster/backup", access: auth.Backup, handler: (*Server).backup, // holds everything, hashes of keys included
		id: "backup", tag: tagCluster, summary: "A backup of this node, as one stream",
		description: "A tar archive of segments with the manifest as the last file; docs/reference/backups.md gives the format. The state is that of exactly one log index, and holds every write that was acknowledged before the request unless `consistency` says otherwise. A stream without the manifest is none: it was cut off. A node sends one backup at a time.",
		params: slices.Concat([]paramDoc{
			{in: inQuery, name: "kind", schema: `{"type":"string","enum":["full","log"],"default":"full"}`, description: "The state, or the log's entries after `after`."},
			{in: inQuery, name: "after", schema: `{"type":"integer","minimum":0,"default":0}`, description: "With kind=log: the index that the backup before ends with. 0: everything that the log still holds."},
			{in: inQuery, name: "after_term", schema: `{"type":"integer","minimum":0,"default":0}`, description: "The term of that entry; refused if it is another one here. 0: not checked."},
			{in: inQuery, name: "after_committed_at", schema: `{"type":"integer","minimum":0,"default":0}`, description: "The commit time of that entry; refused if it is another one here. The backup then records it in the file `.previous.json`. 0: not checked."},
			{in: inQuery, name: "after_digest", schema: hashSchema, description: "The digest after that entry; refused if the node remembers another one."},
			{in: inQuery, name: "separate_erasures", schema: `{"type":"boolean","default":false}`, description: "Has no effect. Clients of version 0.10 send it."},
		}, consistencyParams()),
		answers: []answerDoc{{http.StatusOK, "The backup. " + v1.HeaderBackupSize + " tells how many bytes there are before compression, 0 if that is not known.", v1.MediaTar, ""}},
		codes:   append(readCodes(), v1.CodeLogGap, v1.CodeLogUnchanged, v1.CodeOverloaded),
	}
}

func (s *Server) backup(c *call) error {
	want := c.query.backup()
	if c.query.err != nil {
		return c.query.err
	}
	if err := c.ready(); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(c.Request().Context())
	defer cancel()
	defer context.AfterFunc(s.draining, cancel)()
	opening, opened := context.WithTimeout(ctx, s.config.RequestTimeout)
	b, err := c.store.Backup(opening, want)
	opened()
	if err != nil {
		return err
	}
	c.Response().Header()[v1.HeaderConsistency] = []string{want.Consistency.Level.String()}
	act := assertion.AuditEvent{Topic: assertion.ActBackup, Action: v1.BackupFull, Detail: fmt.Sprintf("at log index %d", b.Index())}
	if want.Log {
		act.Action = v1.BackupLog
	}
	if want.After != 0 { // the nodes read this, and keep their logs from there on
		act.Detail += fmt.Sprintf(", continuing %d", want.After)
	}
	s.recordAct(c, act) // now, since the data leaves the node even if the stream is cut off
	began := time.Now()
	err = s.stream(ctx, c, b)
	if err != nil { // so that it does not count as the newest backup
		act.Action = cluster.BackupCutOff
		if want.Log {
			act.Action = cluster.LogBackupCutOff
		}
		s.recordAct(c, act)
	}
	log := s.config.Logger.With("index", b.Index(), "log_only", want.Log, "by", auth.Actor(c.key))
	err = errors.Join(err, b.Close())
	if err != nil {
		log.Warn("a backup was cut off", "error", err)
		panic(http.ErrAbortHandler) // the client must not take the end for the end
	}
	if c.Request().Method != http.MethodHead {
		log.Info("a backup was sent", "bytes", c.Response().Size, "duration", time.Since(began))
		if !want.Log {
			s.metrics.backedUp.Set(float64(s.config.Now().Unix()))
		}
	}
	return nil
}

func (q *queryString) backup() BackupRequest {
	r := BackupRequest{Consistency: q.consistency()}
	q.flag("separate_erasures", false) // only its value is checked
	switch kind := q.Get("kind"); {
	case kind == v1.BackupLog:
		r.Log = true
	case q.Has("kind") && kind != v1.BackupFull:
		q.refuse(fault.Invalid("kind", "no kind of backup", "use "+v1.BackupFull+" or "+v1.BackupLog))
	}
	for name, into := range map[string]*uint64{"after": &r.After, "after_term": &r.AfterTerm, "after_committed_at": &r.AfterCommittedAt} {
		if !q.Has(name) {
			continue
		}
		var err error
		if *into, err = strconv.ParseUint(q.Get(name), 10, 63); err != nil {
			q.refuse(fault.Invalid(name, "not a number of the log", "give index, term and committed_at of the manifest of the backup before"))
		}
		if !r.Log && *into != 0 {
			q.refuse(fault.Invalid(name, "a full backup has no beginning", "add kind="+v1.BackupLog+", or remove it"))
		}
	}
	if digest := q.hash("after_digest"); digest != nil {
		r.AfterDigest = *digest
	}
	if r.After == 0 && !r.AfterDigest.IsZero() {
		q.refuse(fault.Invalid("after_digest", "there is no entry to compare it with", "add kind="+v1.BackupLog+" and after, or remove it"))
	}
	return r
}

func (s *Server) stream(ctx context.Context, c *call, b Backup) error {
	setIndex(c, b.Index())
	c.Response().Header()[v1.HeaderBackupSize] = []string{strconv.FormatInt(b.Size(), 10)}
	if !begin(c, v1.MediaTar) {
		return nil
	}
	return b.WriteTo(ctx, deadlineWriter{c.Response(), http.NewResponseController(c.Response().Writer)})
}

// backupWrite bounds how long a client may take to accept one part of a backup.
const backupWrite = time.Minute

// deadlineWriter sets a new write deadline before each write, so that a long download is bounded only by its
// progress.
type deadlineWriter struct {
	io.Writer
	control *http.ResponseController
}

// Write implements io.Writer.
func (p deadlineWriter) Write(b []byte) (int, error) {
	if err := p.control.SetWriteDeadline(time.Now().Add(backupWrite)); err != nil && !errors.Is(err, http.ErrNotSupported) {
		return 0, err
	}
	return p.Writer.Write(b)
}

// BackupRequest says what to back up.
type BackupRequest struct {
	// Log asks for the log after an entry instead of the state.
	Log bool
	// After and AfterTerm are that entry and its term; 0 is the beginning of what
	// the log still holds, and any term.
	After, AfterTerm uint64
	// AfterCommittedAt and AfterDigest are that entry's commit time, and the digest after it. Zero is not compared.
	AfterCommittedAt uint64
	AfterDigest      assertion.Hash
	// Consistency is what the state must satisfy that is backed up.
	Consistency cluster.Consistency
}

// Backup is a backup that is ready to be written.
type Backup interface {
	// Index is the log index that it is of, Size how much there is before
	// compression, 0 if that is not known.
	Index() uint64
	Size() int64
	// WriteTo writes it as a stream; one that was not written to its end cannot
	// be taken for a backup.
	WriteTo(ctx context.Context, w io.Writer) error
	Close() error
}

func restoreRoute() route {
	return route{
		method: http.MethodPost, path: "/v1/cluster/restore", access: auth.Admin, forClients: true, handler: (*Server).restore,
		id: "restore", tag: tagCluster, summary: "Put records of a backup into the log",
		description: "For `stemectl backup restore`, which reads them from a backup. Signatures are verified as always; quotas, proofs of work and the content defence do not apply, and what the defence had decided on a claim comes with its record. It only adds: where the newest entry counts (sources and their status, labels, seeds, reviews) one that the cluster has stays. A decision or alias is added only if it continues the history that the cluster has, unless a decision asks to overrule that. An API key that it has takes only the revisions that follow its own, and a revoked key stays revoked. An administrator's decisions count as those of the key that restores. Erasures are the exception: those of the backup apply here too, and what this cluster has erased stays erased. Repeating it is safe.",
		body: &bodyDoc{description: fmt.Sprintf("Up to %d records in their log encoding. In the binary form each has its length as a big-endian u32 before it, and every history must be sent from its beginning.", v1.MaxBatchClaims),
			media: []string{v1.MediaBinary, v1.MediaJSON}, schemas: []string{"", "RestoreRequest"}},
		answers: []answerDoc{{http.StatusOK, "What became of them.", v1.MediaJSON, "RestoreResponse"}},
		codes: append(bodyCodes(), assertion.CodeInvalidJSON, assertion.CodeUnknownField, assertion.CodeDuplicateField, assertion.CodeInvalidField, assertion.CodeTooLarge,
			assertion.CodeHashInvalid, assertion.CodeRecordInvalid, v1.CodeBatchTooLong, v1.CodeBatchEmpty, v1.CodeNoLeader, v1.CodeOutcomeUnknown, v1.CodeOverloaded, v1.CodeStopping,
			v1.CodeRecovering, v1.CodeNodeRemoved, v1.CodeNodeDiverged, v1.CodeNodeFailed, v1.CodeTooStale, v1.CodeTimeout, v1.CodeFormatTooLow),
	}
}

func (s *Server) restore(c *call) error {
	media, err := mediaType(c.Request(), v1.MediaBinary, v1.MediaJSON)
	if err != nil {
		return err
	}
	restore := s.restoreBinary
	if media == v1.MediaJSON {
		restore = s.restoreJSON
	}
	answer, err := restore(c)
	s.forgetAccessState() // the records may have revoked an API key, also if later ones have failed
	if err != nil {
		return err
	}
	setIndex(c, answer.Index)
	return s.ok(c, answer)
}

func (s *Server) restoreBinary(c *call) (*v1.RestoreResponse, error) {
	body, err := readRecords(new(bytes.Buffer), c)
	if err != nil {
		return nil, err
	}
	records, err := splitRecords(body)
	if err != nil {
		return nil, err
	}
	return s.writer.Restore(c.waitContext(), c.writeRequest(), records)
}

func (s *Server) restoreJSON(c *call) (*v1.RestoreResponse, error) {
	var body v1.RestoreRequest
	if err := strictBodyWithin(c, v1.MaxBatchBytes, &body, listLimit{"records", v1.MaxBatchClaims, v1.CodeBatchTooLong}); err != nil {
		return nil, err
	}
	if len(body.Records) == 0 {
		return nil, &fault.Error{Code: v1.CodeBatchEmpty, Field: "records", Detail: "there are none", Fix: fmt.Sprintf("send 1 to %d", v1.MaxBatchClaims)}
	}
	if err := liftWriteDeadline(c); err != nil {
		return nil, err
	}
	if body.DryRun {
		return s.writer.Held(c.Request().Context(), body.Records)
	}
	return s.writer.RestoreInOrder(c.Request().Context(), c.writeRequest(), body.Records)
}

// splitRecords takes the body apart: before each record is its length as u32,
// big-endian.
func splitRecords(body []byte) (records [][]byte, err error) {
	bad := func(detail string) error {
		return &fault.Error{Code: assertion.CodeRecordInvalid, Detail: detail, Fix: "send what `stemectl backup restore` sends: for each record its length as a big-endian u32, and the record"}
	}
	for len(body) > 0 {
		if len(body) < 4 {
			return nil, bad("the body ends within a length")
		}
		size := binary.BigEndian.Uint32(body)
		body = body[4:]
		if size == 0 || uint64(size) > uint64(len(body)) {
			return nil, bad("the body ends within a record, or one is empty")
		}
		records, body = append(records, body[:size:size]), body[size:]
		if len(records) > v1.MaxBatchClaims {
			return nil, &fault.Error{Code: v1.CodeBatchTooLong, Detail: fmt.Sprintf("more than %d records", v1.MaxBatchClaims), Fix: "send several requests"}
		}
	}
	if len(records) == 0 {
		return nil, &fault.Error{Code: v1.CodeBatchEmpty, Detail: "there is no record in the body", Fix: "send at least one"}
	}
	return records, nil
}
