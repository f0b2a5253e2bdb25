# Everything is on. A linter that is off says why, and import rules keep the
# kinds of code apart: core decides, clients speak, shells act.
version: "2"

run:
  timeout: 15m

linters:
  default: all
  disable:
    - cyclop            # Counts what gocognit judges; one measure of complexity is enough.
    - exhaustruct       # A zero field is an answer here, and naming it is noise.
    - err113            # A sentinel exists only if a caller branches on it.
    - funcorder         # Files read from the general to the particular, not by receiver.
    - funlen            # A long list of fields is not a long thought; gocognit guards thoughts.
    - gomodguard        # Deprecated by its successor, which is on.
    - goconst           # Names of columns and sentences for people repeat; a constant would hide them.
    - gochecknoglobals  # Tables and embedded SQL are package variables; mutable state is caught in review.
    - godoclint         # Overlaps with revive's and staticcheck's rules on comments.
    - godot             # A comment that ends in a list or a formula has no full stop.
    - ireturn           # The runtime's constructors return interfaces.
    - lll               # Tables of cases and signatures decide for themselves; gofmt does the rest.
    - mnd               # Dates and calendar numbers of test tables are not magic.
    - nlreturn          # Blank lines part thoughts, not statements.
    - noinlineerr       # `if err := …; err != nil` keeps err where it belongs.
    - nonamedreturns    # A deferred rollback needs the error's name.
    - paralleltest      # Tests that share a server say themselves whether they run side by side.
    - perfsprint        # Readability first where nobody measures.
    - tagliatelle       # The API's JSON names are given.
    - testpackage       # Core tests look inside on purpose.
    - thelper           # Table functions are not helpers.
    - tparallel         # As paralleltest.
    - varnamelen        # A letter for what lives three lines.
    - wrapcheck         # The callee names its arguments already; context is added once.
    - wsl               # As nlreturn.
    - wsl_v5            # As nlreturn.

  settings:
    depguard:
      rules:
        core:
          files: ["**/internal/finops/**", "!$test"]
          list-mode: strict
          allow:
            - $gostd
            - github.com/provider-finops/provider-finops/internal/finops
          deny:
            - {pkg: context, desc: "The core decides; it does not wait."}
            - {pkg: log, desc: "The core does not log."}
            - {pkg: net, desc: "The core touches no world."}
            - {pkg: os, desc: "The core touches no world."}
            - {pkg: database/sql, desc: "The core knows no SQL."}
            - {pkg: math/rand, desc: "The core has one answer."}
        clients:
          files: ["**/internal/clients/**", "!$test"]
          deny:
            - {pkg: github.com/provider-finops/provider-finops/apis, desc: "Clients report in the caller's nouns."}
            - {pkg: github.com/provider-finops/provider-finops/internal/controller, desc: "Imports point one way."}
            - {pkg: github.com/provider-finops/provider-finops/internal/jobs, desc: "Imports point one way."}
            - {pkg: github.com/provider-finops/provider-finops/internal/webhook, desc: "Imports point one way."}
            - {pkg: k8s.io, desc: "Clients of other systems know no Kubernetes."}
            - {pkg: sigs.k8s.io, desc: "Clients of other systems know no Kubernetes."}
        shells:
          files: ["**/internal/controller/**", "**/internal/jobs/**", "**/internal/audit/**", "**/internal/convert/**", "**/internal/legacyref/**", "**/internal/webhook/**", "!$test"]
          deny:
            - {pkg: github.com/provider-finops/provider-finops/cmd, desc: "Imports point one way."}
            - {pkg: github.com/provider-finops/provider-finops/internal/testkit, desc: "Test support stays in tests."}
        everywhere:
          deny:
            - {pkg: io/ioutil, desc: "Deprecated."}
            - {pkg: github.com/stretchr/testify, desc: "cmp.Diff says what differs."}
            - {pkg: github.com/onsi, desc: "Tests are plain Go."}
    errcheck:
      # Reports for people: a terminal that is gone is nobody's loss.
      exclude-functions: [fmt.Fprint, fmt.Fprintf, fmt.Fprintln]
    exhaustive:
      default-signifies-exhaustive: false
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^time\.(Now|Since|Until)$
          msg: "Business time comes from the caller or a clock; only cmd reads the machine's."
        - pattern: ^time\.Sleep$
          msg: "Wait on a condition or step a clock."
        - pattern: ^retry\.(RetryOnConflict|OnError)$
          msg: "It takes what ran out of time for a success; use convert.RetryOnConflict."
        - pattern: ^(fmt\.Print.*|print|println)$
          msg: "Write to a writer or a logger that was handed in."
    gocognit:
      min-complexity: 25
    nestif:
      min-complexity: 6
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - {name: blank-imports}
        - {name: context-as-argument}
        - {name: dot-imports}
        - {name: error-return}
        - {name: error-naming}
        - {name: exported}
        - {name: if-return}
        - {name: increment-decrement}
        - {name: indent-error-flow}
        - {name: package-comments}
        - {name: range}
        - {name: receiver-naming}
        - {name: superfluous-else}
        - {name: unreachable-code}
        - {name: unused-parameter}
        - {name: var-declaration}

  exclusions:
    generated: strict
    rules:
      - path: (^|/)(cmd|test/mutation)/
        linters: [forbidigo]
      - path: (^|/)cluster/
        linters: [forbidigo, noctx, gosec]
      - path: _test\.go$
        linters: [dupl, gosec, gocognit, maintidx, noctx, forcetypeassert, nestif, containedctx, prealloc]
      - path: test/bench/
        # A stopwatch reads the machine's clock, and a raw limit copies whole tables.
        linters: [forbidigo, unqueryvet]
      - path: internal/testkit/
        linters: [forbidigo, gosec, noctx]
      - path: apis/
        # Kubernetes' types repeat themselves by design.
        linters: [dupl, gochecknoinits]
      - path: internal/controller/reconciler/options\.go
        # crossplane-runtime's recorder wraps the kind of recorder that controller-runtime retires.
        text: GetEventRecorderFor is deprecated
        linters: [staticcheck]

formatters:
  enable: [gci, gofumpt]
  settings:
    gci:
      sections: [standard, default, prefix(github.com/provider-finops/provider-finops)]
      custom-order: true
    gofumpt:
      extra-rules: false
