package bundle

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/internal/net/certs"
)

// The files of a node's settings folder. The certificate and its key share one, so that they change together.
const (
	settingsFile    = "settings.env"
	certificateFile = "node.pem"
	gossipFile      = "gossip.key"
	adminKeyFile    = "root.key"
	recordFile      = "setup.json"
)

// The bundle's settings are a block at the top of settings.env. For systemd and for a shell alike,
// the last line with a name counts, so the operator's lines override them.
const (
	blockBegin = "# BEGIN stemedb setup: the next bundle replaces this block. Add your own settings below it.\n"
	blockEnd   = "# END stemedb setup\n"
)

var (
	block       = regexp.MustCompile(`(?ms)^# BEGIN stemedb setup.*?^# END stemedb setup[^\n]*\n?`)
	assignment  = regexp.MustCompile(`(?m)^[ \t]*((?:STEMEDB|AWS)_\w+)[ \t]*=(.*)$`)
	awsVariable = regexp.MustCompile(`^AWS_\w+$`)
	plainValue  = regexp.MustCompile(`^[\w./:,@=+-]*$`)
)

// fileSettings are those that name the files of a bundle in a folder.
func fileSettings(dir string, adminKey bool) map[string]string {
	certificate := filepath.Join(dir, certificateFile)
	files := map[string]string{
		"tls-ca": filepath.Join(dir, certs.CAFile), "gossip-key-file": filepath.Join(dir, gossipFile), "root-api-key-file": "",
		"tls-cert": certificate, "tls-key": certificate, "http-tls-cert": certificate, "http-tls-key": certificate,
	}
	if adminKey {
		files["root-api-key-file"] = filepath.Join(dir, adminKeyFile)
	}
	return files
}

func settingLine(name, value string) (string, error) {
	if !slices.ContainsFunc(settings.All(), func(s settings.Setting) bool { return s.Name == name }) {
		return "", fmt.Errorf("%q is not a setting of this version: `stemedb serve --help` lists them", name)
	}
	return variableLine(settings.Setting{Name: name}.Env(), value)
}

// variableLine writes a variable so that systemd and a shell read the same value.
func variableLine(name, value string) (string, error) {
	switch {
	case strings.Contains(value, "'") || strings.ContainsFunc(value, unicode.IsControl):
		return "", fmt.Errorf("the value of %s has an apostrophe or a control character, which settings.env cannot hold", name)
	case !plainValue.MatchString(value):
		value = "'" + value + "'"
	}
	return name + "=" + value + "\n", nil
}

// bucketLines writes the variables of Bundle.Bucket.
func bucketLines(bucket map[string]string) (text string, err error) {
	for _, name := range slices.Sorted(maps.Keys(bucket)) {
		if !awsVariable.MatchString(name) {
			return "", fmt.Errorf("%q is not a variable for a bucket: run `stemedb prepare` again with --backup-url", name)
		}
		line, err := variableLine(name, bucket[name])
		if err != nil {
			return "", err
		}
		text += line
	}
	return text, nil
}

// blockFor is the block of a bundle whose files are in dir.
func (b *Bundle) blockFor(dir string) (string, error) {
	values := maps.Clone(b.Settings)
	maps.Copy(values, fileSettings(dir, b.AdminKey != ""))
	text := blockBegin
	for _, name := range slices.Sorted(maps.Keys(values)) {
		line, err := settingLine(name, values[name])
		if err != nil {
			return "", err
		}
		text += line
	}

	bucket, err := bucketLines(b.Bucket)
	if err != nil {
		return "", err
	}
	return text + bucket + blockEnd, nil
}

// ownLines returns the operator's part of settings.env, and notes on those lines that the new block sets too.
// The first bundle turns them into comments, since they are the package's or those of a setup by hand.
// A machine's own credentials for the bucket stay in force.
func ownLines(text, newBlock string) (own string, notes []string) {
	first, bundled := !block.MatchString(text), variables(newBlock)
	own = assignment.ReplaceAllStringFunc(block.ReplaceAllString(text, ""), func(line string) string {
		name := assignment.FindStringSubmatch(line)[1]
		if _, both := bundled[name]; both && first && !awsVariable.MatchString(name) {
			notes = append(notes, "the bundle sets "+name+", so its earlier line is now a comment")
			return "# " + line
		} else if both {
			notes = append(notes, "your line with "+name+" overrides the bundle")
		}
		return line
	})
	if own != "" && !strings.HasSuffix(own, "\n") {
		own += "\n"
	}
	return own, notes
}

func variables(text string) map[string]string {
	values := map[string]string{}
	for _, line := range assignment.FindAllStringSubmatch(text, -1) {
		value := strings.TrimSpace(line[2])
		if len(value) > 1 && value[0] == value[len(value)-1] && (value[0] == '"' || value[0] == '\'') {
			value = value[1 : len(value)-1]
		}
		values[line[1]] = value
	}
	return values
}

// resolve reads the text of settings.env as a node would.
func resolve(text string) ([]settings.Effective, error) {
	var environ []string
	for name, value := range variables(text) {
		environ = append(environ, name+"="+value)
	}
	return settings.Resolve(new(pflag.FlagSet), environ)
}

func valueOf(effective []settings.Effective, name string) string {
	return effective[slices.IndexFunc(effective, func(e settings.Effective) bool { return e.Name == name })].Value
}
