package acts

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
	"github.com/stemedb/stemedb/node/datadir"
)

const (
	// FileName is the file in a data directory with the acts that wait for the log. It exists only while some do.
	FileName = "acts.json"
	// maxWaiting bounds that file. It is a month of backups at one every five minutes.
	maxWaiting = 10_000
)

// errDamaged means that the file of the waiting acts is there, but is not what was written.
var errDamaged = errors.New("damaged")

func load(dir string) (waiting []assertion.AuditEvent, err error) {
	path := filepath.Join(dir, FileName)
	raw, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the acts that wait for the log: %w", err)
	}
	err = json.Unmarshal(raw, &waiting)
	for i := 0; i < len(waiting) && err == nil; i++ {
		err = waiting[i].Validate()
	}
	if err != nil {
		return nil, fmt.Errorf("%s is %w: %w", path, errDamaged, err)
	}
	return waiting, nil
}

func save(dir string, waiting []assertion.AuditEvent) error {
	path := filepath.Join(dir, FileName)
	if len(waiting) == 0 {
		return os.RemoveAll(path)
	}
	raw, err := json.Marshal(waiting)
	if err != nil {
		return fmt.Errorf("encode the acts that wait for the log: %w", err)
	}
	return datadir.WriteFile(path, append(raw, '\n'))
}

// Leave records what an operator's command did to the data directory of a stopped node, which the
// caller has locked. The node writes the act to the log when it runs again.
func Leave(dir, node string, act assertion.AuditEvent) error {
	waiting, err := load(dir)
	if err != nil {
		return err
	}
	if len(waiting) >= maxWaiting {
		return fmt.Errorf("%d acts wait for the log already: start the node", len(waiting))
	}
	act.ID, act.At, act.Node = rand.Text(), uint64(max(time.Now().Unix(), 0)), node
	act.By = assertion.Actor{Type: assertion.ActorOperator, ID: assertion.ActorOperator}
	if account, err := user.Current(); err == nil { // a container may have no name for its user
		act.By.Name = account.Username
	}
	act.Fit()
	return save(dir, append(waiting, act))
}

// Purge removes erased names from the acts that wait in a data directory that no node uses.
func Purge(dir string, erasures []*assertion.Erasure) error {
	waiting, err := load(dir)
	if err != nil && !errors.Is(err, errDamaged) { // what cannot be read is not kept
		return err
	}
	return purge(dir, waiting, erasedNames(erasures))
}

func purge(dir string, waiting []assertion.AuditEvent, erased *assertion.NameMatcher) error {
	for i := range waiting {
		redact(&waiting[i], erased)
	}
	names, err := ownfiles.Disk{}.List(dir)
	for _, name := range names {
		if strings.HasPrefix(name, FileName+".") && ownfiles.AtTop(name) { // damaged, or of an interrupted write
			err = errors.Join(err, os.Remove(filepath.Join(dir, name)))
		}
	}
	return errors.Join(err, save(dir, waiting))
}

func erasedNames(erasures []*assertion.Erasure) *assertion.NameMatcher {
	var names []assertion.NameHash
	for _, e := range erasures {
		names = append(names, e.Names...)
	}
	return assertion.NewNameMatcher(names...)
}

// redact blanks the texts of an act that are or mention an erased name.
func redact(act *assertion.AuditEvent, erased *assertion.NameMatcher) {
	if erased.MentionsPerson(act.By.ID) {
		assertion.Redact(act, assertion.FieldActorID|assertion.FieldActorName)
	}
	for i, text := range assertion.Texts(act) {
		if text != "" && uint64(1)<<i != assertion.FieldActorID && (erased.Is(text) || erased.Mentions(text)) {
			assertion.Redact(act, 1<<i)
		}
	}
}
