package backup

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/minio/minio-go/v7/pkg/credentials"
	"gopkg.in/ini.v1"
)

// machineRole, in front of the name of a bucket, asks for the credentials of the machine's role.
const machineRole = "machine-role@"

// findCredentials chooses how requests are signed. An access key comes before a role, unless the
// machine's role was asked for. A role's credentials are fetched only when a request needs them, so a
// node can start while their service is down.
func findCredentials(region string, askedForRole bool) (*credentials.Credentials, error) {
	if !askedForRole {
		keys := credentials.NewChainCredentials([]credentials.Provider{&credentials.EnvAWS{}, &credentials.FileAWSCredentials{}})
		switch got, err := keys.GetWithContext(&credentials.CredContext{Client: http.DefaultClient}); {
		case err != nil:
			return nil, fmt.Errorf("read the access key: %w", err)
		case got.AccessKeyID != "" && got.SecretAccessKey == "": // requests would go out unsigned
			return nil, errors.New("the access key has no secret: AWS_SECRET_ACCESS_KEY is not set, or the credentials file lacks aws_secret_access_key")
		case got.AccessKeyID != "":
			return keys, nil
		}
	}
	// These cases are in the library's own order. It asks the machine's metadata service whenever
	// the first two do not apply, so it must not be used then without having been asked for.
	r := &role{IAM: credentials.IAM{Region: region}}
	switch {
	case firstVariable("AWS_WEB_IDENTITY_TOKEN_FILE") != "":
		r.source = "the web identity"
		r.Endpoint = firstVariable("AWS_ENDPOINT_URL_STS", "AWS_ENDPOINT_URL")
	case firstVariable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI") != "":
		r.source = "the container's role"
	case askedForRole:
		r.source = "the machine's role"
		r.Endpoint = strings.TrimRight(firstVariable("AWS_EC2_METADATA_SERVICE_ENDPOINT"), "/")
	default:
		return nil, errors.New("there are no credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_SHARED_CREDENTIALS_FILE; " +
			"to use the role of this machine, write " + s3Scheme + machineRole + "BUCKET/PREFIX")
	}
	return credentials.New(r), nil
}

// role provides short-lived credentials, which the library renews before they expire.
type role struct {
	credentials.IAM
	source string // for errors
}

// RetrieveWithCredContext implements credentials.Provider.
func (r *role) RetrieveWithCredContext(cc *credentials.CredContext) (credentials.Value, error) {
	got, err := r.IAM.RetrieveWithCredContext(cc)
	if err == nil && (got.AccessKeyID == "" || got.SecretAccessKey == "") { // requests would go out unsigned
		err = errors.New("the answer holds no key")
	}
	if err != nil {
		return got, fmt.Errorf("get the credentials of %s: %w", r.source, err)
	}
	return got, nil
}

// proxyFor returns the proxy that the environment names, except for a link-local address and for AWS's
// equivalent in IPv6. The services for a role's credentials have such addresses, at which a proxy would reach
// those of its own machine.
func proxyFor(r *http.Request) (proxy *url.URL, err error) {
	if host := r.URL.Hostname(); net.ParseIP(host).IsLinkLocalUnicast() || strings.HasPrefix(host, "fd00:ec2:") {
		return nil, nil
	}
	return http.ProxyFromEnvironment(r)
}

// findRegion returns the region that the environment or else the AWS profile names.
func findRegion() string {
	profile := cmp.Or(firstVariable("AWS_PROFILE"), "default")
	return cmp.Or(
		firstVariable("AWS_REGION", "AWS_DEFAULT_REGION"),
		regionIn("AWS_SHARED_CREDENTIALS_FILE", "credentials", profile),
		regionIn("AWS_CONFIG_FILE", "config", "profile "+profile),
		regionIn("AWS_CONFIG_FILE", "config", profile),
		"us-east-1",
	)
}

// regionIn reads the region in a section of the file that a variable names, or else of a file in ~/.aws.
// A file that cannot be read names none, since a service often has no access to a home folder.
func regionIn(variable, name, section string) string {
	path := os.Getenv(variable)
	if home, err := os.UserHomeDir(); path == "" && err == nil {
		path = filepath.Join(home, ".aws", name)
	}
	file, err := ini.Load(path)
	if err != nil {
		return ""
	}
	return file.Section(section).KeysHash()["region"]
}

// firstVariable returns the first value that one of some environment variables has.
func firstVariable(names ...string) string {
	for _, name := range names {
		if value := os.Getenv(name); value != "" {
			return value
		}
	}
	return ""
}
