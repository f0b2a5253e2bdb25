# All linters are enabled unless listed with a reason. depguard enforces the
# direction of imports.
version: "2"

run:
  timeout: 40m

linters:
  default: all
  disable:
    - contextcheck      # Flags cleanups that must outlive their context.
    - cyclop            # Overlaps with gocognit.
    - exhaustruct       # Zero values are meaningful defaults.
    - err113            # Sentinel errors exist only where callers check for them.
    - funcorder         # Files are ordered top-down, not by receiver.
    - funlen            # Flags long literals; gocognit limits complexity.
    - gomodguard        # Deprecated; its successor is enabled.
    - goconst           # Column names and messages are clearer inline.
    - gochecknoglobals  # Tables and embedded SQL are package variables; mutable state is caught in review.
    - godoclint         # Overlaps with revive's and staticcheck's rules on comments.
    - godot             # Some comments end in a list or formula.
    - ireturn           # crossplane-runtime constructors return interfaces.
    - lll               # Test tables and signatures may be long.
    - mnd               # Flags dates and calendar constants.
    - nlreturn          # Blank lines separate logical steps, not statements.
    - noinlineerr       # Inline checks limit the scope of err.
    - nonamedreturns    # Deferred cleanup needs a named error.
    - paralleltest      # Some tests share a server and cannot run in parallel.
    - perfsprint        # Readability matters more outside hot paths.
    - prealloc          # Benchmarks find the slices that matter.
    - tagliatelle       # The API fixes the JSON names.
    - testpackage       # Unit tests cover unexported code.
    - thelper           # Table functions are not helpers.
    - tparallel         # As paralleltest.
    - varnamelen        # Short names suit short scopes.
    - wrapcheck         # Context is added once, by the callee.
    - wsl               # As nlreturn.
    - wsl_v5            # As nlreturn.

  settings:
    depguard:
      rules:
        billing-core:
          files: ["**/internal/core/billing/**", "!$test"]
          list-mode: strict
          allow:
            - $gostd
            - github.com/provider-finops/provider-finops/internal/core/billing
          deny: &impure
            - {pkg: context, desc: "The core must not block."}
            - {pkg: log, desc: "The core does not log."}
            - {pkg: net, desc: "The core does no I/O."}
            - {pkg: os, desc: "The core does no I/O."}
            - {pkg: database/sql, desc: "The core does not access the database."}
            - {pkg: math/rand, desc: "The core is deterministic."}
        catalog-core:
          files: ["**/internal/core/catalog/**", "!**/internal/core/catalog/{artifact,index,ocm,render,values}/**", "!$test"]
          list-mode: strict
          allow:
            - $gostd
            - github.com/Masterminds/semver/v3
            - github.com/provider-finops/provider-finops/internal/core/catalog
          deny: *impure
        catalog-formats:
          files: ["**/internal/core/catalog/{artifact,index,ocm,render,values}/**", "!$test"]
          list-mode: strict
          allow:
            - $gostd
            - github.com/provider-finops/provider-finops/internal/core/catalog
            - github.com/go-task/slim-sprig/v3
            - github.com/opencontainers
            - go.yaml.in/yaml
          deny: *impure
        # The layers of internal/, lowest first; see CONTRIBUTING.md.
        clients:
          files: ["**/internal/clients/**", "!$test"]
          list-mode: lax
          allow:
            - github.com/provider-finops/provider-finops/internal/clients/
            - github.com/provider-finops/provider-finops/internal/core/
          deny:
            - {pkg: github.com/provider-finops/provider-finops/internal/, desc: "Do not import a higher layer."}
            - {pkg: github.com/provider-finops/provider-finops/apis, desc: "Clients do not depend on the API types."}
            - {pkg: k8s.io, desc: "Clients do not depend on Kubernetes."}
            - {pkg: sigs.k8s.io, desc: "Clients do not depend on Kubernetes."}
        shared:
          files: ["**/internal/{kube,version}/**", "!$test"]
          list-mode: lax
          allow:
            - github.com/provider-finops/provider-finops/internal/kube
          deny:
            - {pkg: github.com/provider-finops/provider-finops/internal/, desc: "Do not import a higher layer."}
        operations:
          files: ["**/internal/{billing,catalog}/**", "!$test"]
          deny:
            - {pkg: github.com/provider-finops/provider-finops/internal/controller, desc: "Do not import a higher layer."}
            - {pkg: github.com/provider-finops/provider-finops/internal/webhook, desc: "Do not import a higher layer."}
            - {pkg: github.com/provider-finops/provider-finops/internal/cli/, desc: "Do not import a higher layer."}
        controllers:
          files: ["**/internal/controller/**", "!$test"]
          deny:
            - {pkg: github.com/provider-finops/provider-finops/internal/cli/, desc: "Do not import a higher layer."}
            - {pkg: github.com/provider-finops/provider-finops/internal/webhook, desc: "Controllers and webhooks share code through the layer below."}
        webhooks:
          files: ["**/internal/webhook/**", "!$test"]
          deny:
            - {pkg: github.com/provider-finops/provider-finops/internal/cli/, desc: "Do not import a higher layer."}
            - {pkg: github.com/provider-finops/provider-finops/internal/controller, desc: "Controllers and webhooks share code through the layer below."}
        # Only internal/cli/provider imports both products.
        not-billing:
          files:
            - "**/internal/catalog/**"
            - "**/internal/{cli,controller,webhook,core}/catalog/**"
            - "**/internal/{cli/plugin,controller/reconciler,controller/metricsauth,clients/oci}/**"
            - "!$test"
          deny:
            - {pkg: github.com/provider-finops/provider-finops/internal/billing, desc: "This package does not depend on billing."}
            - {pkg: github.com/provider-finops/provider-finops/internal/cli/billing, desc: "This package does not depend on billing."}
            - {pkg: github.com/provider-finops/provider-finops/internal/controller/billing, desc: "This package does not depend on billing."}
            - {pkg: github.com/provider-finops/provider-finops/internal/webhook/billing, desc: "This package does not depend on billing."}
            - {pkg: github.com/provider-finops/provider-finops/internal/core/billing, desc: "This package does not depend on billing."}
            - {pkg: github.com/provider-finops/provider-finops/internal/clients/postgres, desc: "This package does not depend on billing."}
            - {pkg: github.com/provider-finops/provider-finops/internal/clients/opencost, desc: "This package does not depend on billing."}
        not-catalog:
          files:
            - "**/internal/billing/**"
            - "**/internal/{cli,controller,webhook,core}/billing/**"
            - "**/internal/{cli/plugin,controller/reconciler,controller/metricsauth,clients/postgres,clients/opencost}/**"
            - "!$test"
          deny:
            - {pkg: github.com/provider-finops/provider-finops/apis/solar, desc: "This package does not depend on the catalog."}
            - {pkg: github.com/provider-finops/provider-finops/internal/catalog, desc: "This package does not depend on the catalog."}
            - {pkg: github.com/provider-finops/provider-finops/internal/cli/catalog, desc: "This package does not depend on the catalog."}
            - {pkg: github.com/provider-finops/provider-finops/internal/controller/catalog, desc: "This package does not depend on the catalog."}
            - {pkg: github.com/provider-finops/provider-finops/internal/webhook/catalog, desc: "This package does not depend on the catalog."}
            - {pkg: github.com/provider-finops/provider-finops/internal/core/catalog, desc: "This package does not depend on the catalog."}
            - {pkg: github.com/provider-finops/provider-finops/internal/clients/oci, desc: "This package does not depend on the catalog."}
        billing-queries:
          files: ["**/internal/billing/{store,month,report,explain,export,fleet,statements,whatif}/**", "!$test"]
          deny:
            - {pkg: github.com/provider-finops/provider-finops/internal/billing/jobs, desc: "Do not import a higher layer."}
            - {pkg: github.com/provider-finops/provider-finops/internal/billing/inspect, desc: "Do not import a higher layer."}
            - {pkg: github.com/provider-finops/provider-finops/internal/billing/doctor, desc: "Do not import a higher layer."}
            - {pkg: k8s.io/client-go, desc: "Billing queries need no cluster."}
            - {pkg: sigs.k8s.io/controller-runtime, desc: "Billing queries need no cluster."}
        plugin-only:
          files: ["**/internal/**", "**/cmd/provider*/**", "!**/internal/cli/{billing,catalog,plugin}/**", "!**/cluster/**", "!$test"]
          deny:
            - {pkg: github.com/spf13/cobra, desc: "Keep the plugin's dependencies out of the provider binary."}
            - {pkg: k8s.io/cli-runtime, desc: "Keep the plugin's dependencies out of the provider binary."}
        testkit:
          files: ["**/internal/**", "!**/internal/testkit/**", "!$test"]
          deny:
            - {pkg: github.com/provider-finops/provider-finops/internal/testkit, desc: "Test support stays in tests."}
        # The layers of cluster/, lowest first; see cluster/README.md. A package may
        # import its own layer and those below. The top layer (run) is unrestricted.
        cluster-host:
          files: ["**/cluster/{process,stay,realm,isolation,relay}/*.go", "**/cluster/internal/{statedir,namespaces}/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/provider-finops/provider-finops/cluster/internal/
            - github.com/provider-finops/provider-finops/cluster/process$
            - github.com/provider-finops/provider-finops/cluster/stay$
            - github.com/provider-finops/provider-finops/cluster/realm$
            - github.com/provider-finops/provider-finops/cluster/isolation$
            - github.com/provider-finops/provider-finops/cluster/relay$
          deny:
            - {pkg: github.com/provider-finops/provider-finops/cluster/, desc: "Do not import a higher layer."}
        cluster-build:
          files: ["**/cluster/{toolbox,image}/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/provider-finops/provider-finops/cluster/internal/
            - github.com/provider-finops/provider-finops/cluster/process$
            - github.com/provider-finops/provider-finops/cluster/stay$
            - github.com/provider-finops/provider-finops/cluster/realm$
            - github.com/provider-finops/provider-finops/cluster/isolation$
            - github.com/provider-finops/provider-finops/cluster/relay$
            - github.com/provider-finops/provider-finops/cluster/toolbox$
            - github.com/provider-finops/provider-finops/cluster/image$
          deny:
            - {pkg: github.com/provider-finops/provider-finops/cluster/, desc: "Do not import a higher layer."}
        cluster-servers:
          files: ["**/cluster/{testbed,controlplane,postgres,registry,node,replay}/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/provider-finops/provider-finops/cluster/internal/
            - github.com/provider-finops/provider-finops/cluster/process$
            - github.com/provider-finops/provider-finops/cluster/stay$
            - github.com/provider-finops/provider-finops/cluster/realm$
            - github.com/provider-finops/provider-finops/cluster/isolation$
            - github.com/provider-finops/provider-finops/cluster/relay$
            - github.com/provider-finops/provider-finops/cluster/toolbox$
            - github.com/provider-finops/provider-finops/cluster/image$
            - github.com/provider-finops/provider-finops/cluster/testbed$
            - github.com/provider-finops/provider-finops/cluster/controlplane$
            - github.com/provider-finops/provider-finops/cluster/postgres$
            - github.com/provider-finops/provider-finops/cluster/registry$
            - github.com/provider-finops/provider-finops/cluster/node$
            - github.com/provider-finops/provider-finops/cluster/replay$
          deny:
            - {pkg: github.com/provider-finops/provider-finops/cluster/, desc: "Do not import a higher layer."}
        cluster-deploy:
          files: ["**/cluster/{installation,control,product,deployed,crossplane,rights}/*.go", "**/cluster/internal/rbacaudit/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/provider-finops/provider-finops/cluster/internal/
            - github.com/provider-finops/provider-finops/cluster/process$
            - github.com/provider-finops/provider-finops/cluster/stay$
            - github.com/provider-finops/provider-finops/cluster/realm$
            - github.com/provider-finops/provider-finops/cluster/isolation$
            - github.com/provider-finops/provider-finops/cluster/relay$
            - github.com/provider-finops/provider-finops/cluster/toolbox$
            - github.com/provider-finops/provider-finops/cluster/image$
            - github.com/provider-finops/provider-finops/cluster/testbed$
            - github.com/provider-finops/provider-finops/cluster/controlplane$
            - github.com/provider-finops/provider-finops/cluster/postgres$
            - github.com/provider-finops/provider-finops/cluster/registry$
            - github.com/provider-finops/provider-finops/cluster/node$
            - github.com/provider-finops/provider-finops/cluster/replay$
            - github.com/provider-finops/provider-finops/cluster/installation$
            - github.com/provider-finops/provider-finops/cluster/control$
            - github.com/provider-finops/provider-finops/cluster/product$
            - github.com/provider-finops/provider-finops/cluster/deployed$
            - github.com/provider-finops/provider-finops/cluster/crossplane$
            - github.com/provider-finops/provider-finops/cluster/rights$
          deny:
            - {pkg: github.com/provider-finops/provider-finops/cluster/, desc: "Do not import a higher layer."}
        everywhere:
          deny:
            - {pkg: io/ioutil, desc: "Deprecated."}
            - {pkg: github.com/stretchr/testify, desc: "Use cmp.Diff."}
            - {pkg: github.com/onsi, desc: "Use the testing package."}
    errcheck:
      # A failed write to the terminal cannot be handled.
      exclude-functions: [fmt.Fprint, fmt.Fprintf, fmt.Fprintln]
    exhaustive:
      default-signifies-exhaustive: false
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^time\.(Now|Since|Until)$
          msg: "Take the time or a clock as an argument; only the command line reads the system clock."
        - pattern: ^time\.Sleep$
          msg: "Wait on a condition or step a clock."
        - pattern: ^retry\.(RetryOnConflict|OnError)$
          msg: "It reports a timeout as success; use kube.RetryOnConflict."
        - pattern: ^settlement\.Settle$
          msg: "Only package billing/month settles, so that all commands use the same inputs."
        - pattern: ^(fmt\.Print.*|print|println)$
          msg: "Write to an injected writer or logger."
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
      - path: (^|/)(cmd|internal/cli|test/mutation)/
        linters: [forbidigo]
      - path: internal/(billing/month|core/billing/settlement)/
        text: Only package billing/month settles
        linters: [forbidigo]
      - path: (^|/)cluster/
        linters: [forbidigo, noctx, gosec]
      - path: _test\.go$
        linters: [dupl, gosec, gocognit, maintidx, noctx, forcetypeassert, nestif, containedctx]
      - path: test/bench/
        # Benchmarks read the system clock and run programs, and baselines copy whole tables.
        linters: [forbidigo, gosec, unqueryvet]
      - path: internal/testkit/
        linters: [forbidigo, gosec, noctx]
      - path: apis/
        # API types share boilerplate and register in init.
        linters: [dupl, gochecknoinits]
      - path: internal/controller/reconciler/options\.go
        # crossplane-runtime's recorder requires the deprecated recorder type.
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
