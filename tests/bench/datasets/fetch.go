package datasets

import (
	"archive/zip"
	"compress/bzip2"
	"context"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// fetcher gets published files. It runs nothing that it has fetched.
type fetcher struct{ github, python string }

func (f fetcher) fetch(ctx context.Context, p published) ([]byte, error) {
	if p.requirement != "" {
		return f.fromWheel(ctx, p)
	}
	url := strings.Join([]string{f.github, p.repository, p.commit, p.path}, "/")
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("get %s: %s", url, response.Status)
	}
	var body io.Reader = response.Body
	if strings.HasSuffix(p.path, ".bz2") {
		body = bzip2.NewReader(body)
	}
	content, err := io.ReadAll(body)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", url, err)
	}
	return content, nil
}

// fromWheel accepts only a built package, because pip would run the code of any other.
func (f fetcher) fromWheel(ctx context.Context, p published) ([]byte, error) {
	dir, err := os.MkdirTemp("", "wheel-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	pip := exec.CommandContext(ctx, f.python, "-m", "pip", "download", "--no-deps", "--only-binary=:all:", "--dest", dir, p.requirement)
	if said, err := pip.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("download %s with the pip of %s: %w: %s", p.requirement, f.python, err, said)
	}
	wheels, err := filepath.Glob(filepath.Join(dir, "*.whl"))
	if err != nil || len(wheels) != 1 {
		return nil, fmt.Errorf("pip has left %d wheels for %s instead of one", len(wheels), p.requirement)
	}
	archive, err := zip.OpenReader(wheels[0])
	if err != nil {
		return nil, fmt.Errorf("open the wheel of %s: %w", p.requirement, err)
	}
	defer archive.Close()
	return fs.ReadFile(archive, p.path)
}
