package backup

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

// machineRole, in front of the name of a bucket, asks for the credentials of the machine's role.
const machineRole = "machine-role@"

// findCredentials chooses how requests are signed: by an access key, a profile or a role, in that order,
// unless the machine's role was asked for. One that fails is never replaced by the next. Credentials are
// fetched only when a request needs them, and through that request's transport.
func findCredentials(p profile, askedForRole bool) (credentials.Provider, error) {
	key := environmentKey()
	switch {
	case askedForRole:
	case key.AccessKeyID != "" && key.SecretAccessKey == "": // requests would go out unsigned
		return nil, errors.New("the access key has no secret: AWS_SECRET_ACCESS_KEY is not set")
	case key.AccessKeyID != "":
		return &credentials.Static{Value: key}, nil
	case p.err != nil || p.hasCredentials():
		return p.provider()
	}

	// These cases are in the library's own order. It asks the machine's metadata service whenever
	// the first two do not apply, so it must not be used then without having been asked for.
	role := &credentials.IAM{Region: cmp.Or(p.region(), defaultRegion)}
	switch {
	case firstVariable("AWS_WEB_IDENTITY_TOKEN_FILE") != "":
		endpoint, err := p.endpoint("STS")
		if err != nil {
			return nil, err
		}
		role.Endpoint = endpoint
		return namedProvider{role, "the web identity"}, nil
	case firstVariable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI") != "":
		return namedProvider{role, "the container's role"}, nil
	case askedForRole:
		role.Endpoint = strings.TrimRight(firstVariable("AWS_EC2_METADATA_SERVICE_ENDPOINT"), "/")
		return namedProvider{role, "the machine's role"}, nil
	}
	return nil, fmt.Errorf("there are no credentials in the environment or in %s: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE; "+
		"to use the machine's role, write %sBUCKET/PREFIX", p, s3Scheme+machineRole)
}

func environmentKey() credentials.Value {
	key, _ := new(credentials.EnvAWS).RetrieveWithCredContext(nil) // it only reads variables
	return key
}

// namedProvider says in its errors where the credentials should have come from.
type namedProvider struct {
	credentials.Provider
	name string
}

// RetrieveWithCredContext implements credentials.Provider.
func (p namedProvider) RetrieveWithCredContext(cc *credentials.CredContext) (credentials.Value, error) {
	got, err := p.Provider.RetrieveWithCredContext(cc)
	if err == nil && (got.AccessKeyID == "" || got.SecretAccessKey == "") { // requests would go out unsigned
		err = errors.New("the answer holds no key")
	}
	if err != nil { // not wrapped, because a missing token file would pass for a missing file of a backup
		return got, fmt.Errorf("get the credentials of %s: %s", p.name, err.Error())
	}
	return got, nil
}

// BucketVariables returns the variables with which another machine reaches s3://BUCKET/PREFIX as this
// one would. It refuses credentials that expire, and sends no request.
func BucketVariables(location string) (map[string]string, error) {
	b, err := openBucket(strings.TrimPrefix(location, s3Scheme))
	if err != nil {
		return nil, err
	}
	p := currentProfile()
	endpoint, err := p.endpoint("S3")
	if err != nil {
		return nil, err
	}

	variables := map[string]string{"AWS_ENDPOINT_URL_S3": endpoint, "AWS_REGION": p.region()}
	maps.DeleteFunc(variables, func(_, value string) bool { return value == "" })
	if b.askedForRole {
		return variables, nil
	}

	key := environmentKey()
	if key.AccessKeyID == "" && p.values["role_arn"] == "" {
		key = credentials.Value{AccessKeyID: p.values["aws_access_key_id"], SecretAccessKey: p.values["aws_secret_access_key"], SessionToken: p.values["aws_session_token"]}
	}
	if key.AccessKeyID == "" || key.SecretAccessKey == "" || key.SessionToken != "" {
		return nil, errors.New("the nodes need an access key that does not expire: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY without AWS_SESSION_TOKEN; " +
			"if the nodes have a role, write " + s3Scheme + machineRole + "BUCKET/PREFIX")
	}
	variables["AWS_ACCESS_KEY_ID"] = key.AccessKeyID
	variables["AWS_SECRET_ACCESS_KEY"] = key.SecretAccessKey
	return variables, nil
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

// firstVariable returns the first value that one of some environment variables has.
func firstVariable(names ...string) string {
	for _, name := range names {
		if value := os.Getenv(name); value != "" {
			return value
		}
	}
	return ""
}
