package backup

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
)

// emptyAWSEnvironment takes away the machine's AWS variables and files. The working directory
// becomes a new home folder, with the given files.
func emptyAWSEnvironment(t *testing.T, files map[string]string) {
	t.Helper()
	for _, pair := range os.Environ() {
		if name, _, _ := strings.Cut(pair, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Chdir(home)
	for path, content := range files {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// setVariables takes pairs NAME=VALUE with spaces between them.
func setVariables(t *testing.T, pairs string) {
	t.Helper()
	for pair := range strings.FieldsSeq(pairs) {
		name, value, _ := strings.Cut(pair, "=")
		t.Setenv(name, value)
	}
}

// mockedBucket opens a bucket for which one server on loopback stands in for every service of AWS.
// It cannot dial any other address. In variables, MOCK is that server's URL.
func mockedBucket(t *testing.T, location, variables string, handler http.HandlerFunc) (*bucket, error) {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	emptyAWSEnvironment(t, map[string]string{"token": "proof", ".aws/config": strings.ReplaceAll(profiles, "MOCK", server.URL)})
	variables = "AWS_ENDPOINT_URL=MOCK AWS_ENDPOINT_URL_STS=MOCK/sts AWS_EC2_METADATA_SERVICE_ENDPOINT=MOCK/ " + variables
	setVariables(t, strings.ReplaceAll(variables, "MOCK", server.URL))

	onlyTheMock := func(ctx context.Context, network, address string) (net.Conn, error) {
		if address != server.Listener.Addr().String() {
			t.Errorf("%s is not the mock", address)
			return nil, net.ErrClosed
		}
		return new(net.Dialer).DialContext(ctx, network, address)
	}
	usual := http.DefaultClient.Transport // the library falls back on this client
	http.DefaultClient.Transport = &http.Transport{DialContext: onlyTheMock}
	t.Cleanup(func() { http.DefaultClient.Transport = usual })

	b, err := openBucket(location)
	if err != nil {
		return nil, err
	}
	b.network.DialContext = onlyTheMock
	return b, nil
}

const profiles = `
[profile keys]
aws_access_key_id = of-profile
aws_secret_access_key = s
endpoint_url = MOCK
[profile half]
aws_access_key_id = of-profile
[profile region]
region = here
[profile signed-out]
sso_start_url = MOCK/start
sso_account_id = 1
sso_role_name = backups
[profile process]
credential_process = false now
[profile role]
role_arn = backups
source_profile = keys
endpoint_url = MOCK
[profile own-source]
role_arn = backups
source_profile = own-source
aws_access_key_id = of-profile
aws_secret_access_key = s
[profile refused]
role_arn = other
source_profile = keys
[profile no-source]
role_arn = backups
credential_source = Environment
[profile hen]
role_arn = backups
source_profile = egg
[profile egg]
role_arn = backups
source_profile = hen
[profile services]
services = mine
endpoint_url = MOCK
`

const accessKey = "AWS_ACCESS_KEY_ID=key AWS_SECRET_ACCESS_KEY=secret "

func TestWhichCredentialsSignARequest(t *testing.T) {
	const (
		webIdentity = "AWS_WEB_IDENTITY_TOKEN_FILE=token AWS_ROLE_ARN=backups "
		container   = "AWS_CONTAINER_CREDENTIALS_FULL_URI=MOCK/"
		profile     = container + "container AWS_PROFILE="
		noEndpoints = " AWS_ENDPOINT_URL= AWS_ENDPOINT_URL_STS="
		roles       = "/latest/meta-data/iam/security-credentials/"
	)
	for name, tc := range map[string]struct {
		location, variables string
		want                string // the key that signs the second request, or a part of the error
	}{
		"nothing is named":            {"vault", "", "there are no credentials"},
		"half of a role is named":     {"vault", "AWS_ROLE_ARN=backups AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE=token", "there are no credentials"},
		"a key comes before a role":   {"vault", accessKey + webIdentity, "=key/"},
		"a web identity":              {"vault", webIdentity, "=web-1/"},
		"a missing token":             {"vault", "AWS_WEB_IDENTITY_TOKEN_FILE=missing", "credentials of the web identity"},
		"a container":                 {"vault", container + "container", "=container-1/"},
		"a container with a token":    {"vault", container + "guarded AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE=token", "=container-1/"},
		"a container that is refused": {"vault", container + "guarded", "credentials of the container's role: 403"},
		"an answer without a key":     {"vault", container + "empty", "holds no key"},
		"expired ones are renewed":    {"vault", container + "expired", "=expired-2/"},
		"the machine's role":          {"machine-role@vault", "", "=machine-1/"},
		"the URL comes before a key":  {"machine-role@vault/db", accessKey, "=machine-1/"},
		"a prefix asks for nothing":   {"vault/machine-role@db", "", "there are no credentials"},
		"an unknown word":             {"role@vault", accessKey, "only machine-role@"},

		"a key comes before a profile": {"vault", accessKey + profile + "keys", "=key/"},
		"a profile and its endpoint":   {"vault", profile + "keys" + noEndpoints, "=of-profile/"},
		"a profile with only a region": {"vault", profile + "region", "/here/s3/"},
		"an unknown profile":           {"vault", profile + "typo", `"typo" cannot be used`},
		"a malformed file":             {"vault", profile + "keys AWS_CONFIG_FILE=token", "token has a line"},
		"half of a profile's key":      {"vault", profile + "half", `credentials of the AWS profile "half"`},
		"nobody has signed in":         {"vault", profile + "signed-out", "aws sso login"},
		"a process that fails":         {"vault", profile + "process", `"process": exit status 1`},
		"a profile's role":             {"vault", profile + "role" + noEndpoints, "=assumed-1/"},
		"a role beside its key":        {"vault", profile + "own-source", "=assumed-1/"},
		"a role that is refused":       {"vault", profile + "refused", `the role in the AWS profile "refused"`},
		"a role without a source":      {"vault", profile + "no-source", "only with source_profile"},
		"a circle of roles":            {"vault", profile + "hen", "depend on each other"},
		"a services section":           {"vault", profile + "services" + noEndpoints, "set AWS_ENDPOINT_URL_S3"},
	} {
		t.Run(name, func(t *testing.T) {
			var issued atomic.Int32
			var signature atomic.Value
			b, err := mockedBucket(t, tc.location, tc.variables, func(w http.ResponseWriter, r *http.Request) {
				issue := func(key string, year int) {
					fmt.Fprintf(w, `{"Code": "Success", "AccessKeyId": "%s-%d", "SecretAccessKey": "s", "Token": "t", "Expiration": "%d-01-01T00:00:00Z"}`, key, issued.Add(1), year)
				}
				switch path := r.URL.Path; {
				case strings.HasPrefix(path, "/latest/") && !strings.HasPrefix(tc.location, machineRole):
					t.Error("the machine's role was tried without being asked for")
				case path == "/latest/api/token", path == roles:
					fmt.Fprint(w, "backups")
				case path == roles+"backups":
					issue("machine", 2200)
				case path == "/container", path == "/guarded" && r.Header.Get("Authorization") == "proof":
					issue("container", 2200)
				case path == "/expired":
					issue("expired", 2000)
				case path == "/empty":
					fmt.Fprint(w, "{}")
				case path == "/sts" && r.FormValue("WebIdentityToken") == "proof":
					fmt.Fprintf(w, `<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleWithWebIdentityResult>
						<Credentials><AccessKeyId>web-%d</AccessKeyId><SecretAccessKey>s</SecretAccessKey><Expiration>2200-01-01T00:00:00Z</Expiration></Credentials>
						</AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`, issued.Add(1))
				case r.FormValue("RoleArn") == "backups" && strings.Contains(r.Header.Get("Authorization"), "=of-profile/"):
					fmt.Fprintf(w, `<AssumeRoleResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleResult>
						<Credentials><AccessKeyId>assumed-%d</AccessKeyId><SecretAccessKey>s</SecretAccessKey><Expiration>2200-01-01T00:00:00Z</Expiration></Credentials>
						</AssumeRoleResult></AssumeRoleResponse>`, issued.Add(1))
				case path == "/vault/":
					signature.Store(r.Header.Get("Authorization"))
					fmt.Fprint(w, "<ListBucketResult/>")
				default:
					w.WriteHeader(http.StatusForbidden)
				}
			})
			for i := 0; i < 2 && err == nil; i++ {
				_, err = b.Names(t.Context())
			}
			if got := fmt.Sprint(signature.Load(), err); !strings.Contains(got, tc.want) {
				t.Errorf("got %s, want %q", got, tc.want)
			}
			if errors.Is(err, os.ErrNotExist) {
				t.Errorf("%v would pass for a missing file of a backup", err)
			}
			if err == nil && b.Path("name") != s3Scheme+tc.location+"/name" {
				t.Errorf("%s does not lead back to the same credentials", b.Path("name"))
			}
		})
	}
}

func TestASchedulesBucketWorksOnceItsCredentialsArrive(t *testing.T) {
	emptyAWSEnvironment(t, nil)
	oddStore(t, http.StatusNotFound, "NoSuchKey")
	t.Setenv("AWS_ACCESS_KEY_ID", "")
	s, err := OpenStoreLazily("s3://bucket", Keys{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := List(t.Context(), s); err == nil || !strings.Contains(err.Error(), "there are no credentials") {
		t.Errorf("without credentials: %v", err)
	}

	t.Setenv("AWS_ACCESS_KEY_ID", "key")
	if _, err := List(t.Context(), s); err != nil {
		t.Errorf("with credentials: %v", err)
	}
}

// Without a region, the library discovers Amazon's. This test makes no client.
func TestTheRegionComesFromTheEnvironmentOrTheProfile(t *testing.T) {
	for variables, want := range map[string]string{
		"":                        "of-default",
		"AWS_PROFILE=work":        "of-work",
		"AWS_PROFILE=both":        "of-credentials",
		"AWS_PROFILE=unknown":     "",
		"AWS_CONFIG_FILE=other":   "of-other",
		"AWS_CONFIG_FILE=missing": "",
		"AWS_DEFAULT_REGION=set":  "set",
		"AWS_REGION=set":          "set",

		"AWS_CONFIG_FILE=missing AWS_ENDPOINT_URL=http://127.0.0.1:1": "us-east-1",
	} {
		t.Run(variables, func(t *testing.T) {
			emptyAWSEnvironment(t, map[string]string{
				".aws/config":      "[default]\nregion=of-default\n[profile work]\ns3 =\n  max_queue_size = 9\nregion = of-work\n[profile both]\nregion = of-config\n",
				".aws/credentials": "[both]\nregion = of-credentials\n",
				"other":            "[default]\nregion = of-other\n",
			})
			setVariables(t, variables)
			if _, got, err := findEndpoint(currentProfile()); err != nil || got != want {
				t.Errorf("got %q, %v, want %q", got, err, want)
			}
		})
	}
}
