// Command packaging builds a release: `make dist` runs it, and docs/operate/install.md
// describes the result. It is a separate module so that its libraries stay out of
// the product's go.mod. It needs Go, the TypeScript SDK's compiler, and gpg to sign.
//
// The same sources, version and Go toolchain must give the same bytes. So files
// carry the time of the commit and fixed owners and modes, lists are sorted, and
// nothing in the output names the machine, its user or a folder on it.
//
// release.go has the steps in order. The folder linux has the settings and scripts
// of the .deb and .rpm; their systemd units are those of deploy/systemd.
//
// The SDKs are on no public registry, so the wheel names those with the programs in a way
// that no registry can satisfy (wheels.go), and the npm package holds the programs itself (npm.go).
//
// `make test-dist` installs a release in containers, with the scripts in testdata,
// and the SDKs in empty folders, by the commands of docs/start/memory.md.
package main
