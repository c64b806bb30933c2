package backup

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/minio/minio-go/v7/pkg/credentials"
	"gopkg.in/ini.v1"
)

// defaultRegion is for services whose region is neither named nor discovered.
const defaultRegion = "us-east-1"

// profile is an AWS profile. The library reads its access key, single sign-on and credential_process,
// and this file the rest.
type profile struct {
	name   string
	values map[string]string
	// err says that the profile does not exist, or that one of its files cannot be read.
	err error
}

// currentProfile returns the profile that AWS_PROFILE names, or else the default one. That one may be
// missing or unreadable, since a service often has no access to a home folder.
func currentProfile() profile {
	if name := os.Getenv("AWS_PROFILE"); name != "" {
		return loadProfile(name)
	}

	p := loadProfile("default")
	p.err = nil
	return p
}

func loadProfile(name string) profile {
	p := profile{name: name, values: map[string]string{}}
	config := awsFile("AWS_CONFIG_FILE", "config")
	keys := awsFile("AWS_SHARED_CREDENTIALS_FILE", "credentials")

	inConfig := p.read(config, name, "profile "+name)
	inKeys := p.read(keys, name)
	if p.err == nil && !inConfig && !inKeys {
		p.err = fmt.Errorf("it is neither in %q nor in %q", config, keys)
	}
	return p
}

// awsFile returns the path in a variable, or else that of a file in ~/.aws.
func awsFile(variable, name string) string {
	path := os.Getenv(variable)
	if home, err := os.UserHomeDir(); path == "" && err == nil {
		return filepath.Join(home, ".aws", name)
	}
	return path
}

// read adds the values in some sections of a file, and reports whether it has any of those sections.
func (p *profile) read(path string, sections ...string) (found bool) {
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false
	}
	if err != nil {
		p.err = err
		return false
	}

	file, err := ini.Load(content)
	if err != nil { // it quotes the line, which may hold a secret
		p.err = fmt.Errorf("%s has a line that is neither [SECTION] nor NAME = VALUE", path)
		return false
	}
	for _, section := range sections {
		if file.HasSection(section) {
			found = true
			maps.Copy(p.values, file.Section(section).KeysHash())
		}
	}
	return found
}

func (p profile) String() string { return fmt.Sprintf("the AWS profile %q", p.name) }

// region is the one that the environment or else the profile names, if any.
func (p profile) region() string {
	return cmp.Or(firstVariable("AWS_REGION", "AWS_DEFAULT_REGION"), p.values["region"])
}

// endpoint is the URL of S3 or STS that the environment or else the profile names, if any.
func (p profile) endpoint(service string) (string, error) {
	if url := firstVariable("AWS_ENDPOINT_URL_"+service, "AWS_ENDPOINT_URL"); url != "" {
		return url, nil
	}
	if p.values["services"] != "" {
		return "", fmt.Errorf("%s has a services section, which is not supported: set AWS_ENDPOINT_URL_%s", p, service)
	}
	return p.values["endpoint_url"], nil
}

// hasCredentials reports whether the profile says how to get credentials, even incompletely.
func (p profile) hasCredentials() bool {
	for name, value := range p.values {
		if value != "" && (strings.HasPrefix(name, "sso_") || slices.Contains([]string{"aws_access_key_id", "aws_secret_access_key", "credential_process", "role_arn"}, name)) {
			return true
		}
	}
	return false
}

// provider returns the source of the profile's credentials. users are the profiles that depend on them.
func (p profile) provider(users ...string) (credentials.Provider, error) {
	if p.err != nil {
		return nil, fmt.Errorf("%s cannot be used: %w", p, p.err)
	}

	var source credentials.Provider = namedProvider{&credentials.FileAWSCredentials{Profile: p.name}, p.String()}
	if p.values["role_arn"] == "" {
		return source, nil
	}

	var err error
	switch from := p.values["source_profile"]; {
	case from == "" || p.values["mfa_serial"] != "":
		err = fmt.Errorf("%s has a role_arn, which is supported only with source_profile and without mfa_serial: "+
			"use another profile, with credential_process = aws configure export-credentials --profile %s", p, p.name)
	case slices.Contains(users, from):
		err = fmt.Errorf("%s and its source_profile %q depend on each other", p, from)
	case from != p.name:
		source, err = loadProfile(from).provider(append(users, p.name)...)
	}
	if err != nil {
		return nil, err
	}
	return p.assumeRole(source)
}

// assumeRole returns a provider that exchanges other credentials for those of the profile's role.
func (p profile) assumeRole(source credentials.Provider) (credentials.Provider, error) {
	seconds, err := strconv.Atoi(cmp.Or(p.values["duration_seconds"], "3600"))
	if err != nil {
		return nil, fmt.Errorf("duration_seconds in %s: %w", p, err)
	}

	current := currentProfile() // it names the endpoint and region for every role of a chain
	endpoint, err := current.endpoint("STS")
	if err != nil {
		return nil, err
	}
	region := cmp.Or(current.region(), defaultRegion)
	amazon := "https://sts." + region + ".amazonaws.com"
	if strings.HasPrefix(region, "cn-") {
		amazon += ".cn"
	}

	role := &assumedRole{source: credentials.New(source)}
	role.STSEndpoint = cmp.Or(endpoint, amazon)
	role.Options = credentials.STSAssumeRoleOptions{
		Location: region, DurationSeconds: seconds, RoleARN: p.values["role_arn"], ExternalID: p.values["external_id"],
		RoleSessionName: cmp.Or(p.values["role_session_name"], "stemedb"),
	}
	return namedProvider{role, "the role in " + p.String()}, nil
}

// assumedRole renews the credentials with which it asks for a role, since those can expire too.
type assumedRole struct {
	credentials.STSAssumeRole
	source *credentials.Credentials
}

// RetrieveWithCredContext implements credentials.Provider.
func (r *assumedRole) RetrieveWithCredContext(cc *credentials.CredContext) (credentials.Value, error) {
	key, err := r.source.GetWithContext(cc)
	if err != nil {
		return key, err
	}

	r.Options.AccessKey = key.AccessKeyID
	r.Options.SecretKey = key.SecretAccessKey
	r.Options.SessionToken = key.SessionToken
	return r.STSAssumeRole.RetrieveWithCredContext(cc)
}
