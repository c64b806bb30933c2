package api

import (
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

func backupRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/cluster/backup", access: auth.Admin, handler: (*Server).backup, // holds everything, hashes of keys included
		id: "backup", tag: tagCluster, summary: "A backup of this node, as one stream",
		description: "A tar archive of segments with the manifest as the last file; docs/operate/backup.md gives the format. The state is that of exactly one log index, and holds every write that was acknowledged before the request unless `consistency` says otherwise. A stream without the manifest is none: it was cut off. A node sends one backup at a time.",
		params: slices.Concat([]paramDoc{
			{in: inQuery, name: "kind", schema: `{"type":"string","enum":["full","log"],"default":"full"}`, description: "The state, or the log's entries after `after`."},
			{in: inQuery, name: "after", schema: `{"type":"integer","minimum":0,"default":0}`, description: "With kind=log: the index that the backup before ends with. 0: everything that the log still holds."},
			{in: inQuery, name: "after_term", schema: `{"type":"integer","minimum":0,"default":0}`, description: "The term of that entry; refused if it is another one here. 0: not checked."},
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
	began := time.Now()
	err = s.stream(ctx, c, b)
	log := s.config.Logger.With("index", b.Index(), "log_only", want.Log, "by", auth.Actor(c.key))
	if err = errors.Join(err, b.Close()); err != nil {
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
	switch kind := q.Get("kind"); {
	case kind == v1.BackupLog:
		r.Log = true
	case q.Has("kind") && kind != v1.BackupFull:
		q.refuse(fault.Invalid("kind", "no kind of backup", "use "+v1.BackupFull+" or "+v1.BackupLog))
	}
	for name, into := range map[string]*uint64{"after": &r.After, "after_term": &r.AfterTerm} {
		if !q.Has(name) {
			continue
		}
		var err error
		if *into, err = strconv.ParseUint(q.Get(name), 10, 63); err != nil {
			q.refuse(fault.Invalid(name, "not a number of the log", "give index and term of the manifest of the backup before"))
		}
		if !r.Log && *into != 0 {
			q.refuse(fault.Invalid(name, "a full backup has no beginning", "add kind="+v1.BackupLog+", or remove it"))
		}
	}
	return r
}

func (s *Server) stream(ctx context.Context, c *call, b Backup) error {
	setIndex(c, b.Index())
	c.Response().Header()[v1.HeaderBackupSize] = []string{strconv.FormatInt(b.Size(), 10)}
	if !begin(c, v1.MediaTar) {
		return nil
	}
	return b.WriteTo(ctx, patient{c.Response(), http.NewResponseController(c.Response().Writer)})
}

// backupWrite bounds how long a client may take to accept one part of a backup.
const backupWrite = time.Minute

// patient gives each write a time of its own.
type patient struct {
	io.Writer
	control *http.ResponseController
}

// Write implements io.Writer.
func (p patient) Write(b []byte) (int, error) {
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
