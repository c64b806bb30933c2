package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

const (
	checksumsFile = "SHA256SUMS"
	signatureFile = checksumsFile + ".asc"
)

// sign returns a detached signature. The key stays with gpg, so passphrases and
// hardware tokens work as the user has set them up.
func (r *release) sign(ctx context.Context, data io.Reader, armorFlag string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "gpg", "--batch", "--local-user", r.signingKey, armorFlag, "--detach-sign")
	cmd.Stdin = data
	return output(cmd)
}

func (r *release) checkSigningKey(ctx context.Context) error {
	if _, err := r.sign(ctx, strings.NewReader(""), "--armor"); err != nil {
		return fmt.Errorf("cannot sign with %q; name a key that `gpg --list-secret-keys` shows: %w", r.signingKey, err)
	}
	return nil
}

// removeChecksums keeps a build that fails, or is not signed, from inheriting those of an earlier one.
func (r *release) removeChecksums() error {
	return errors.Join(
		os.RemoveAll(filepath.Join(r.output, checksumsFile)),
		os.RemoveAll(filepath.Join(r.output, signatureFile)),
	)
}

// createChecksums lists the files of the release for sha256sum, and signs the list if there is a key.
func (r *release) createChecksums(ctx context.Context) error {
	var list []byte
	for _, name := range slices.Sorted(maps.Keys(r.checksums)) {
		list = fmt.Appendf(list, "%s  %s\n", r.checksums[name], name)
	}
	if err := os.WriteFile(filepath.Join(r.output, checksumsFile), list, readable); err != nil || r.signingKey == "" {
		return err
	}
	signature, err := r.sign(ctx, bytes.NewReader(list), "--armor")
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(r.output, signatureFile), signature, readable)
}
