version: "2"

linters:
  default: none
  enable:
    - asasalint
    - bidichk
    - bodyclose
    - copyloopvar
    - depguard
    - durationcheck
    - errcheck
    - errorlint
    - fatcontext
    - gocheckcompilerdirectives
    - govet
    - ineffassign
    - makezero
    - misspell
    - nilerr
    - nolintlint
    - reassign
    - revive
    - sloglint
    - staticcheck
    - thelper
    - unconvert
    - unparam
    - unused
    - usetesting
    - wastedassign
  settings:
    depguard:
      rules:
        unmaintained:
          list-mode: lax
          deny:
            - pkg: gopkg.in/yaml
              desc: it is no longer maintained, so use go.yaml.in/yaml/v3
    errcheck:
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - os.Remove
        - os.RemoveAll
    govet:
      enable:
        - unusedwrite
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: blank-imports
        - name: context-as-argument
          arguments:
            - allow-types-before: "*testing.T,*testing.B,testing.TB,*rapid.T"
        - name: context-keys-type
        - name: dot-imports
        - name: error-return
        - name: error-strings
        - name: errorf
        - name: increment-decrement
        - name: indent-error-flow
        - name: range
        - name: receiver-naming
        - name: redefines-builtin-id
        - name: superfluous-else
        - name: time-naming
        - name: unexported-return
        - name: unreachable-code
        - name: var-declaration
        - name: waitgroup-by-value
    staticcheck:
      checks:
        - all
        - -QF* # matters of taste
        - -S1005 # `_ = <-errors` is how errcheck wants it
        - -ST1000 # package comments: tests/architecture checks them
        - -ST1003 # initialisms
        - -ST1012 # names of error variables
        - -ST1020 # form of the comments on exported names
        - -ST1021
        - -ST1022
    thelper:
      benchmark:
        begin: false
      fuzz:
        begin: false
      tb:
        name: false
      test:
        begin: false
        first: false
  exclusions:
    generated: strict
    rules:
      # Whoever closes what was written checks the result; a failed close of what
      # was only read tells nothing new.
      - linters: [errcheck]
        text: Error return value of `[^`]*\bClose` is not checked
      - path: _test\.go
        linters: [bodyclose, errcheck, errorlint, makezero, sloglint, unparam]
      - path: _test\.go
        linters: [revive]
        text: redefines-builtin-id

formatters:
  enable:
    - gofmt
