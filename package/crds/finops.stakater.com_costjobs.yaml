---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: costjobs.finops.stakater.com
spec:
  group: finops.stakater.com
  names:
    categories:
    - finops
    kind: CostJob
    listKind: CostJobList
    plural: costjobs
    singular: costjob
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.interval
      name: Interval
      type: string
    - jsonPath: .status.lastExecutionStatus
      name: Last Status
      type: string
    - jsonPath: .status.conditions[?(@.type=='Ready')].status
      name: READY
      type: string
    - jsonPath: .status.conditions[?(@.type=='Synced')].status
      name: SYNCED
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    - jsonPath: .status.conditions[?(@.type=='Delivered')].reason
      name: DELIVERY
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          A CostJob schedules a collector. The controller creates a CronJob in the same
          namespace, named after the CostJob with the suffix -cronjob.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            default: {}
            description: |-
              Spec defines the collector and its schedule. If omitted, resource costs are
              collected daily.
            properties:
              cloudCosts:
                description: CloudCosts configures the type CloudCostCollection.
                properties:
                  completeAfter:
                    default: 120h
                    description: |-
                      CompleteAfter is how long after its end the cloud has delivered all of a month. Until
                      then, the month cannot be closed.
                    maxLength: 32
                    type: string
                    x-kubernetes-validations:
                    - message: must be a Go duration from 0s to 720h, such as 120h
                      rule: duration(self) >= duration('0s') && duration(self) <=
                        duration('720h')
                  cost:
                    default: Billed
                    description: Cost is Billed or Effective.
                    enum:
                    - Billed
                    - Effective
                    type: string
                  exchangeRates:
                    description: ExchangeRates convert the bill into the PriceBook's
                      currency.
                    items:
                      description: An ExchangeRate converts one currency into that
                        of the PriceBook.
                      properties:
                        currency:
                          description: Currency is that of the cloud's bill.
                          maxLength: 16
                          type: string
                          x-kubernetes-validations:
                          - message: must be an ISO 4217 code of three capital letters,
                              such as EUR
                            rule: self.matches('^[A-Z]{3}$') && self != 'XXX'
                        from:
                          description: From is the first month. The rate applies until
                            a later one does.
                          maxLength: 16
                          type: string
                          x-kubernetes-validations:
                          - message: must be a month such as 2027-01
                            rule: self.matches('^[2-9][0-9]{3}-(0[1-9]|1[0-2])$')
                        rate:
                          description: Rate is what one unit of it costs in the PriceBook's
                            currency.
                          maxLength: 37
                          type: string
                          x-kubernetes-validations:
                          - message: must be above zero, such as "0.92"
                            rule: self.matches('[1-9]')
                          - message: must be a quoted plain decimal with at most 18
                              digits on each side of the point, such as "0.031"
                            rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                          - message: 'must not be negative: remove the sign, as in
                              "0.031"'
                            rule: '!self.startsWith(''-'')'
                      required:
                      - currency
                      - rate
                      type: object
                    maxItems: 240
                    type: array
                    x-kubernetes-list-type: atomic
                  exclude:
                    description: |-
                      Exclude selects the rows that are the cluster's own cost, such as its nodes and disks.
                      They are not billed.
                    items:
                      description: A CloudCostExclusion selects rows by a column or
                        by a tag.
                      properties:
                        column:
                          description: Column is the name of a column, such as ServiceCategory.
                          maxLength: 128
                          minLength: 1
                          type: string
                        tag:
                          description: Tag is the key of a tag.
                          maxLength: 256
                          minLength: 1
                          type: string
                        values:
                          description: Values are those that match. If omitted, any
                            value of the tag does.
                          items:
                            maxLength: 512
                            type: string
                          maxItems: 100
                          minItems: 1
                          type: array
                          x-kubernetes-list-type: atomic
                      type: object
                      x-kubernetes-validations:
                      - message: 'set exactly one of column and tag, as in {column:
                          ServiceCategory, values: [Compute]}'
                        rule: has(self.column) != has(self.tag)
                      - message: 'a column needs values, as in {column: ServiceCategory,
                          values: [Compute]}'
                        rule: '!has(self.column) || has(self.values)'
                    maxItems: 50
                    type: array
                    x-kubernetes-list-type: atomic
                  namespaceTag:
                    default: namespace
                    description: NamespaceTag is the key of the tag whose value is
                      the namespace.
                    maxLength: 256
                    minLength: 1
                    type: string
                  s3:
                    description: S3 is the bucket of the export.
                    properties:
                      allowHTTP:
                        description: AllowHTTP permits an endpoint without TLS.
                        type: boolean
                      bucket:
                        description: Bucket is the name of an existing bucket.
                        pattern: ^[a-z0-9][-a-z0-9._]{1,61}[a-z0-9]$
                        type: string
                      caSecret:
                        description: CASecret has the key ca.crt, whose certificates
                          replace the system's.
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                        type: string
                      credentialsSecret:
                        description: |-
                          CredentialsSecret has the keys AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, optionally,
                          AWS_SESSION_TOKEN. Set either it or useDefaultCredentials.
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                        type: string
                      endpoint:
                        description: Endpoint is the service's URL, such as https://s3.eu-central-1.amazonaws.com.
                        maxLength: 300
                        type: string
                        x-kubernetes-validations:
                        - message: must be a URL without credentials or a path, such
                            as https://s3.example.com
                          rule: self.matches('^https?://[^/@?#[:space:]]+/?$')
                      prefix:
                        description: Prefix is the folder of one export, such as focus/.
                        maxLength: 200
                        type: string
                        x-kubernetes-validations:
                        - message: must be folders of letters, digits and - _ = .
                            that do not start with a dot, such as focus/
                          rule: self.matches('^([-A-Za-z0-9_=][-A-Za-z0-9_=.]*/?)*$')
                      region:
                        description: Region of the bucket. If omitted, it is taken
                          from the endpoint or asked of the service.
                        maxLength: 63
                        pattern: ^[-A-Za-z0-9_]+$
                        type: string
                      useDefaultCredentials:
                        description: |-
                          UseDefaultCredentials takes the credentials from AWS's default chain in the CostJob's pod,
                          such as the role of its ServiceAccount.
                        type: boolean
                    required:
                    - bucket
                    - endpoint
                    type: object
                    x-kubernetes-validations:
                    - message: endpoint must use https unless allowHTTP is true
                      rule: self.endpoint.startsWith('https://') || has(self.allowHTTP)
                        && self.allowHTTP
                required:
                - s3
                type: object
              collectIdle:
                description: |-
                  CollectIdle also records the cost of unallocated node capacity, with a second
                  request to OpenCost for each final hour. Offerings with shareIdle need it.
                  Ignored by SubscriptionChargeCollection.
                type: boolean
              databaseInitTimeout:
                default: 2m
                description: |-
                  DatabaseInitTimeout is the timeout for connecting to PostgreSQL, including
                  migrations.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a Go duration such as 90s, 1h or 24h
                  rule: duration(self) == duration(self)
              databaseInsertTimeout:
                default: 3m
                description: |-
                  DatabaseInsertTimeout is the timeout for finalizing the provisional allocation
                  rows of earlier runs.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a Go duration such as 90s, 1h or 24h
                  rule: duration(self) == duration(self)
              databaseViewsRefreshTimeout:
                description: |-
                  DatabaseViewsRefreshTimeout is deprecated and has no effect. It is accepted for
                  compatibility with older manifests.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a Go duration such as 90s, 1h or 24h
                  rule: duration(self) == duration(self)
              httpClientTimeout:
                default: 90s
                description: HTTPClientTimeout is the timeout for each request to
                  OpenCost.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a Go duration such as 90s, 1h or 24h
                  rule: duration(self) == duration(self)
              interval:
                default: 24h
                description: |-
                  Interval is the time between runs: 1m, 5m, 1h, 6h, 12h or 24h, or an equivalent
                  duration such as 60m. Any other value runs daily. Schedules use UTC. Collectors
                  process whole hours, so 1m and 5m only refresh the current hour more often.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a Go duration such as 90s, 1h or 24h
                  rule: duration(self) == duration(self)
              kubernetesOperationTimeout:
                default: 1m
                description: |-
                  KubernetesOperationTimeout is the timeout for reading the CostJob from the API
                  server.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a Go duration such as 90s, 1h or 24h
                  rule: duration(self) == duration(self)
              monthClose:
                description: MonthClose configures the type MonthClose.
                properties:
                  delivery:
                    description: Delivery lists the destinations of the months that
                      are closed from now on.
                    properties:
                      mail:
                        description: Mail sends each account its own statements.
                        properties:
                          caSecret:
                            description: CASecret has the key ca.crt, whose certificates
                              replace the system's.
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                            type: string
                          credentialsSecret:
                            description: CredentialsSecret has the keys username and
                              password. If omitted, there is no login.
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                            type: string
                          fallbackTo:
                            description: |-
                              FallbackTo receives the statements that have no other recipient. If omitted, their
                              delivery fails.
                            items:
                              description: An EmailAddress is a mail address without
                                a display name.
                              maxLength: 254
                              type: string
                              x-kubernetes-validations:
                              - message: must be one mail address, such as billing@acme.example
                                rule: self.matches('^[-A-Za-z0-9.!#$%&*+/=?^_{|}~\\x27]+@[A-Za-z0-9][-A-Za-z0-9.]*$')
                            maxItems: 20
                            type: array
                            x-kubernetes-list-type: atomic
                          from:
                            description: From is the sender's address.
                            maxLength: 254
                            type: string
                            x-kubernetes-validations:
                            - message: must be one mail address, such as billing@acme.example
                              rule: self.matches('^[-A-Za-z0-9.!#$%&*+/=?^_{|}~\\x27]+@[A-Za-z0-9][-A-Za-z0-9.]*$')
                          host:
                            description: Host is the server's name or IP address.
                            maxLength: 253
                            type: string
                            x-kubernetes-validations:
                            - message: must be a host name or IP address without a
                                port, such as smtp.example.com
                              rule: self.matches('^([-A-Za-z0-9_.]+|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*)$')
                          namespaces:
                            description: Namespaces lists the recipients for namespaces
                              without a BillingAccount.
                            items:
                              description: NamespaceRecipients receive the statements
                                of one namespace.
                              properties:
                                name:
                                  description: Name of the namespace.
                                  maxLength: 63
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                  type: string
                                to:
                                  description: To lists the addresses.
                                  items:
                                    maxLength: 254
                                    type: string
                                  maxItems: 20
                                  minItems: 1
                                  type: array
                                  x-kubernetes-list-type: atomic
                                uid:
                                  description: |-
                                    UID is the namespaceUid of its statements. It is needed once several namespaces have
                                    had the name, and for a new address once the namespace has no active Subscription.
                                  pattern: ^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$
                                  type: string
                              required:
                              - name
                              - to
                              type: object
                            maxItems: 500
                            type: array
                            x-kubernetes-list-type: atomic
                          port:
                            description: Port of the server. If omitted, it is 587
                              for StartTLS, 465 for Implicit and 25 for None.
                            format: int32
                            maximum: 65535
                            minimum: 1
                            type: integer
                          tls:
                            default: StartTLS
                            description: TLS selects the encryption. StartTLS fails
                              if the server does not offer it.
                            enum:
                            - StartTLS
                            - Implicit
                            - None
                            type: string
                        required:
                        - from
                        - host
                        type: object
                        x-kubernetes-validations:
                        - message: 'credentialsSecret needs tls StartTLS or Implicit:
                            the password is never sent in plain text'
                          rule: '!has(self.credentialsSecret) || !has(self.tls) ||
                            self.tls != ''None'''
                      s3:
                        description: S3 stores each statement's PDF and the FOCUS
                          export in a bucket.
                        properties:
                          allowHTTP:
                            description: AllowHTTP permits an endpoint without TLS.
                            type: boolean
                          bucket:
                            description: Bucket is the name of an existing bucket.
                            pattern: ^[a-z0-9][-a-z0-9._]{1,61}[a-z0-9]$
                            type: string
                          caSecret:
                            description: CASecret has the key ca.crt, whose certificates
                              replace the system's.
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                            type: string
                          credentialsSecret:
                            description: |-
                              CredentialsSecret has the keys AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, optionally,
                              AWS_SESSION_TOKEN. Set either it or useDefaultCredentials.
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                            type: string
                          endpoint:
                            description: Endpoint is the service's URL, such as https://s3.eu-central-1.amazonaws.com.
                            maxLength: 300
                            type: string
                            x-kubernetes-validations:
                            - message: must be a URL without credentials or a path,
                                such as https://s3.example.com
                              rule: self.matches('^https?://[^/@?#[:space:]]+/?$')
                          export:
                            description: Export configures the FOCUS file.
                            properties:
                              focusVersion:
                                description: FOCUSVersion is the version of the format.
                                  If omitted, it is "1.2".
                                enum:
                                - "1.2"
                                - "1.3"
                                - "1.4"
                                type: string
                              format:
                                description: Format is the file format. If omitted,
                                  it is csv.
                                enum:
                                - csv
                                - parquet
                                type: string
                              granularity:
                                description: Granularity is the unit per which charges
                                  are summed. If omitted, it is day.
                                enum:
                                - hour
                                - day
                                - month
                                type: string
                            type: object
                          prefix:
                            description: Prefix is the folder of all keys, such as
                              finance/kubernetes.
                            maxLength: 200
                            type: string
                            x-kubernetes-validations:
                            - message: must be folders of letters, digits and - _
                                = . that do not start with a dot, such as finance/kubernetes
                              rule: self.matches('^([-A-Za-z0-9_=][-A-Za-z0-9_=.]*/?)*$')
                          region:
                            description: Region of the bucket. If omitted, it is taken
                              from the endpoint or asked of the service.
                            maxLength: 63
                            pattern: ^[-A-Za-z0-9_]+$
                            type: string
                          useDefaultCredentials:
                            description: |-
                              UseDefaultCredentials takes the credentials from AWS's default chain in the CostJob's pod,
                              such as the role of its ServiceAccount.
                            type: boolean
                        required:
                        - bucket
                        - endpoint
                        type: object
                        x-kubernetes-validations:
                        - message: endpoint must use https unless allowHTTP is true
                          rule: self.endpoint.startsWith('https://') || has(self.allowHTTP)
                            && self.allowHTTP
                      timeout:
                        default: 2m
                        description: Timeout limits the transfer of one statement.
                        maxLength: 32
                        type: string
                        x-kubernetes-validations:
                        - message: must be a Go duration from 1s to 30m, such as 2m
                          rule: duration(self) >= duration('1s') && duration(self)
                            <= duration('30m')
                    type: object
                  firstMonth:
                    description: |-
                      FirstMonth is the earliest month to close and deliver. If omitted, it is the month
                      before the first run. An earlier month with open charges blocks the close.
                    maxLength: 16
                    type: string
                    x-kubernetes-validations:
                    - message: must be a month such as 2027-01
                      rule: self.matches('^[2-9][0-9]{3}-(0[1-9]|1[0-2])$')
                  grace:
                    default: 24h
                    description: Grace is how long after its end a month stays open.
                    maxLength: 32
                    type: string
                    x-kubernetes-validations:
                    - message: must be a Go duration from 0s to 2160h, such as 24h
                      rule: duration(self) >= duration('0s') && duration(self) <=
                        duration('2160h')
                  issuer:
                    description: |-
                      Issuer is printed on the statements. An omitted detail is that of the previous close; "-" removes
                      an address or a tax ID.
                    properties:
                      address:
                        description: Address lists the lines of the postal address.
                        items:
                          description: A TextLine is one line of text on a statement.
                          maxLength: 200
                          type: string
                          x-kubernetes-validations:
                          - message: must be one line without control characters,
                              such as Acme GmbH
                            rule: '!self.matches(''[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]'')'
                        maxItems: 8
                        type: array
                        x-kubernetes-list-type: atomic
                      email:
                        description: Email is the address for questions. Replies to
                          mailed statements go there.
                        maxLength: 254
                        type: string
                        x-kubernetes-validations:
                        - message: must be one mail address, such as billing@acme.example
                          rule: self.matches('^[-A-Za-z0-9.!#$%&*+/=?^_{|}~\\x27]+@[A-Za-z0-9][-A-Za-z0-9.]*$')
                      name:
                        description: Name is the issuer's legal name.
                        maxLength: 200
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: must be one line without control characters, such
                            as Acme GmbH
                          rule: '!self.matches(''[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]'')'
                      taxID:
                        description: TaxID is the issuer's tax number.
                        maxLength: 200
                        type: string
                        x-kubernetes-validations:
                        - message: must be one line without control characters, such
                            as Acme GmbH
                          rule: '!self.matches(''[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]'')'
                    required:
                    - name
                    type: object
                  mixedCurrencies:
                    description: |-
                      MixedCurrencies lists the accounts and namespaces that are meant to get statements in
                      several currencies. Any other blocks the close with MixedCurrencies.
                    items:
                      description: MixedCurrencies accepts statements in several currencies
                        for one account or namespace.
                      properties:
                        account:
                          description: Account is the name of a BillingAccount.
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          type: string
                        currencies:
                          description: Currencies lists the accepted currencies. A
                            mix with any other still blocks the close.
                          items:
                            description: A Currency is an ISO 4217 code, such as EUR.
                            maxLength: 16
                            type: string
                            x-kubernetes-validations:
                            - message: must be an ISO 4217 code of three capital letters,
                                such as EUR
                              rule: self.matches('^[A-Z]{3}$') && self != 'XXX'
                          maxItems: 10
                          minItems: 2
                          type: array
                          x-kubernetes-list-type: set
                        namespace:
                          description: Namespace is the name of a namespace without
                            a BillingAccount.
                          maxLength: 63
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                      required:
                      - currencies
                      type: object
                      x-kubernetes-validations:
                      - message: set either account or namespace
                        rule: has(self.account) != has(self.__namespace__)
                    maxItems: 500
                    type: array
                    x-kubernetes-list-type: atomic
                  numberPrefix:
                    description: |-
                      NumberPrefix precedes the counter in a statement's number. If omitted, it is that of
                      the previous close; "-" removes it.
                    maxLength: 32
                    type: string
                    x-kubernetes-validations:
                    - message: must be letters, digits and . _ / -, starting with
                        a letter or digit, such as INV
                      rule: self.matches('^([A-Za-z0-9][-A-Za-z0-9._/]*|-)$')
                  review:
                    description: Review mails drafts before the close, and holds it
                      if a total changes too much.
                    properties:
                      holdAbove:
                        description: |-
                          HoldAbove blocks the close with NeedsReview if the total of an account or namespace differs
                          from its last statement in that currency by more than both limits.
                        properties:
                          amount:
                            description: Amount is the limit in units of each statement's
                              currency, such as "500.00".
                            maxLength: 37
                            type: string
                            x-kubernetes-validations:
                            - message: must be a quoted plain decimal below a trillion,
                                such as "800.00"
                              rule: self.matches('^[0-9]{1,12}([.][0-9]{1,18})?$')
                          changePercent:
                            description: ChangePercent is the limit as a percentage
                              of the last statement, such as "50".
                            maxLength: 37
                            type: string
                            x-kubernetes-validations:
                            - message: must be a quoted plain decimal with at most
                                18 digits on each side of the point, such as "0.031"
                              rule: self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')
                            - message: 'must not be negative: remove the sign, as
                                in "0.031"'
                              rule: '!self.startsWith(''-'')'
                        required:
                        - amount
                        - changePercent
                        type: object
                      to:
                        description: To receives the drafts of all customers when
                          the grace period begins, through delivery.mail.
                        items:
                          description: An EmailAddress is a mail address without a
                            display name.
                          maxLength: 254
                          type: string
                          x-kubernetes-validations:
                          - message: must be one mail address, such as billing@acme.example
                            rule: self.matches('^[-A-Za-z0-9.!#$%&*+/=?^_{|}~\\x27]+@[A-Za-z0-9][-A-Za-z0-9.]*$')
                        maxItems: 20
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                    x-kubernetes-validations:
                    - message: set to, holdAbove or both
                      rule: has(self.to) && size(self.to) > 0 || has(self.holdAbove)
                required:
                - issuer
                type: object
                x-kubernetes-validations:
                - message: 'review.to needs a mail server: set delivery.mail'
                  rule: '!has(self.review) || !has(self.review.to) || size(self.review.to)
                    == 0 || has(self.delivery) && has(self.delivery.mail)'
              openCostFetchTimeout:
                default: 2m
                description: OpenCostFetchTimeout is the timeout for fetching and
                  storing one hour.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a Go duration such as 90s, 1h or 24h
                  rule: duration(self) == duration(self)
              resources:
                description: |-
                  Resources are the compute resources of the collector container. They replace the
                  whole default (requests of 50m CPU and 64Mi, limits of 500m and 256Mi), so
                  setting only requests removes the limits.
                properties:
                  claims:
                    description: |-
                      Claims lists the names of resources, defined in spec.resourceClaims,
                      that are used by this container.

                      This field depends on the
                      DynamicResourceAllocation feature gate.

                      This field is immutable. It can only be set for containers.
                    items:
                      description: ResourceClaim references one entry in PodSpec.ResourceClaims.
                      properties:
                        name:
                          description: |-
                            Name must match the name of one entry in pod.spec.resourceClaims of
                            the Pod where this field is used. It makes that resource available
                            inside a container.
                          type: string
                        request:
                          description: |-
                            Request is the name chosen for a request in the referenced claim.
                            If empty, everything from the claim is made available, otherwise
                            only the result of this request.
                          type: string
                      required:
                      - name
                      type: object
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  limits:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                      x-kubernetes-int-or-string: true
                    description: |-
                      Limits describes the maximum amount of compute resources allowed.
                      More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                    type: object
                  requests:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                      x-kubernetes-int-or-string: true
                    description: |-
                      Requests describes the minimum amount of compute resources required.
                      If Requests is omitted for a container, it defaults to Limits if that is explicitly specified,
                      otherwise to an implementation-defined value. Requests cannot exceed Limits.
                      More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                    type: object
                type: object
              sharding:
                description: |-
                  Sharding splits each hourly query by namespace. Use it only when a response is
                  too large, because OpenCost computes the whole cluster for each query. It does
                  not affect the stored data. Ignored by SubscriptionChargeCollection.
                properties:
                  concurrency:
                    default: 4
                    description: Concurrency is the maximum number of concurrent queries.
                    format: int32
                    maximum: 32
                    minimum: 1
                    type: integer
                  namespacesPerShard:
                    default: 25
                    description: NamespacesPerShard is the number of namespaces per
                      query.
                    format: int32
                    maximum: 2147483647
                    minimum: 1
                    type: integer
                type: object
              statusUpdateTimeout:
                default: 1m
                description: StatusUpdateTimeout is the timeout for writing the execution
                  record.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: must be a Go duration such as 90s, 1h or 24h
                  rule: duration(self) == duration(self)
              type:
                default: ResourceCostCollection
                description: |-
                  Type selects the collector. ResourceCostCollection collects workload usage from
                  OpenCost, and CustomMeterCollection from Prometheus. SubscriptionChargeCollection
                  computes charges and releases deleted Subscriptions whose charges are final.
                  MonthClose closes months and delivers their statements. CloudCostCollection imports
                  a cloud's bill.
                enum:
                - ResourceCostCollection
                - SubscriptionChargeCollection
                - CustomMeterCollection
                - MonthClose
                - CloudCostCollection
                type: string
            type: object
            x-kubernetes-validations:
            - message: monthClose is required for the type MonthClose, and not allowed
                for others
              rule: has(self.monthClose) == (has(self.type) && self.type == 'MonthClose')
            - message: cloudCosts is required for the type CloudCostCollection, and
                not allowed for others
              rule: has(self.cloudCosts) == (has(self.type) && self.type == 'CloudCostCollection')
          status:
            description: Status reports the conditions and recent runs.
            properties:
              cloudCosts:
                description: CloudCosts lists the newest months that the type CloudCostCollection
                  has imported.
                items:
                  description: A CloudDelivery is the newest version of one month
                    of a cloud's bill.
                  properties:
                    deliveredAt:
                      description: DeliveredAt is when the cloud wrote it.
                      format: date-time
                      type: string
                      x-kubernetes-validations:
                      - message: must be a time from 1970 to 9998
                        rule: self >= timestamp('1970-01-01T00:00:00Z') && self <
                          timestamp('9999-01-01T00:00:00Z')
                    period:
                      description: Period is the month, such as 2027-01.
                      type: string
                    rows:
                      description: Rows is the number of rows.
                      format: int64
                      type: integer
                    total:
                      additionalProperties:
                        type: string
                      description: Total maps each currency code to the decimal sum
                        of all rows.
                      type: object
                      x-kubernetes-map-type: atomic
                  required:
                  - deliveredAt
                  - period
                  - rows
                  type: object
                maxItems: 3
                type: array
                x-kubernetes-list-type: atomic
              conditions:
                description: |-
                  Conditions report whether the CronJob and its Secret match the spec (Ready) and
                  whether the last reconcile succeeded (Synced). For the outcome of a run, see
                  lastExecutionStatus. The type MonthClose adds MonthClosed, CloseWarnings, Delivered and DraftsSent.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
                x-kubernetes-validations:
                - message: must be of times from 1970 on
                  rule: self.all(c, c.lastTransitionTime >= timestamp('1970-01-01T00:00:00Z'))
              executionHistory:
                description: ExecutionHistory lists up to ten recent runs, newest
                  first.
                items:
                  description: An ExecutionRecord describes one collector run.
                  properties:
                    duration:
                      description: |-
                        Duration is the run time as a Go duration in whole milliseconds, for example
                        41.27s.
                      type: string
                    error:
                      description: Error is the error message of a failed run.
                      type: string
                    executionTime:
                      description: ExecutionTime is when the run started.
                      format: date-time
                      type: string
                      x-kubernetes-validations:
                      - message: must be a time from 1970 to 9998
                        rule: self >= timestamp('1970-01-01T00:00:00Z') && self <
                          timestamp('9999-01-01T00:00:00Z')
                    status:
                      description: Status is the outcome of the run.
                      enum:
                      - Success
                      - Failed
                      - Error
                      type: string
                  required:
                  - executionTime
                  - status
                  type: object
                maxItems: 10
                type: array
                x-kubernetes-list-type: atomic
              lastExecutionStatus:
                description: LastExecutionStatus is the outcome of the last run.
                enum:
                - Success
                - Failed
                - Error
                - Pending
                type: string
              lastExecutionTime:
                description: LastExecutionTime is when the last run started.
                format: date-time
                type: string
                x-kubernetes-validations:
                - message: must be a time from 1970 to 9998
                  rule: self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')
              lastSuccessfulExecutionTime:
                description: LastSuccessfulExecutionTime is when the last successful
                  run started.
                format: date-time
                type: string
                x-kubernetes-validations:
                - message: must be a time from 1970 to 9998
                  rule: self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')
              monthClose:
                description: MonthClose is the progress of the type MonthClose.
                properties:
                  blockers:
                    additionalProperties:
                      format: int32
                      type: integer
                    description: Blockers counts the blockers of the next month, by
                      reason.
                    type: object
                  failedDeliveries:
                    description: FailedDeliveries counts the deliveries whose last
                      attempt failed.
                    format: int32
                    type: integer
                  lastClosed:
                    description: LastClosed is the latest closed month.
                    maxLength: 16
                    type: string
                    x-kubernetes-validations:
                    - message: must be a month such as 2027-01
                      rule: self.matches('^[2-9][0-9]{3}-(0[1-9]|1[0-2])$')
                  nextMonth:
                    description: NextMonth is the month to close next.
                    maxLength: 16
                    type: string
                    x-kubernetes-validations:
                    - message: must be a month such as 2027-01
                      rule: self.matches('^[2-9][0-9]{3}-(0[1-9]|1[0-2])$')
                  pendingDeliveries:
                    description: PendingDeliveries counts the deliveries that have
                      no result yet.
                    format: int32
                    type: integer
                  review:
                    description: Review is the state of the next month from its end
                      until its close, if spec.monthClose.review is set.
                    properties:
                      approval:
                        description: |-
                          Approval is the value of the annotation finops.stakater.com/approve-close that approves the
                          held totals. It changes with them.
                        type: string
                      approved:
                        description: Approved is true if the annotation had that value
                          in the last run.
                        type: boolean
                      drafts:
                        description: Drafts is the progress of the mail to each address.
                        items:
                          description: A DraftDelivery is the progress of a month's
                            drafts to one address.
                          properties:
                            division:
                              description: Division identifies which drafts each message
                                has.
                              type: string
                            error:
                              description: Error is why the last attempt failed.
                              type: string
                            messages:
                              description: Messages is the number of messages into
                                which the drafts are divided.
                              format: int32
                              type: integer
                            sent:
                              description: Sent counts those that the mail server
                                has accepted.
                              format: int32
                              type: integer
                            to:
                              description: To is the address.
                              type: string
                            unconfirmed:
                              description: Unconfirmed counts the copies of the next
                                message that may have arrived.
                              format: int32
                              type: integer
                          required:
                          - to
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      held:
                        description: Held lists the 100 of them that changed most.
                        items:
                          description: A HeldTotal is a total whose change exceeds
                            holdAbove.
                          properties:
                            account:
                              description: Account is the name of the BillingAccount.
                              type: string
                            currency:
                              description: Currency is that of the amounts.
                              type: string
                            largestChanges:
                              description: LargestChanges lists the meters or kinds
                                of lines that changed most, such as "cpuHour +900.00".
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            namespace:
                              description: Namespace is the name of a namespace without
                                a BillingAccount.
                              type: string
                            previousTotal:
                              description: PreviousTotal is that of the last statement,
                                or zero.
                              type: string
                            total:
                              description: Total is what the close would bill, in
                                currency units.
                              type: string
                          required:
                          - currency
                          - previousTotal
                          - total
                          type: object
                        maxItems: 100
                        type: array
                        x-kubernetes-list-type: atomic
                      heldTotals:
                        description: HeldTotals counts the totals whose change exceeds
                          holdAbove.
                        format: int32
                        type: integer
                      month:
                        description: Month is the month under review.
                        maxLength: 16
                        type: string
                        x-kubernetes-validations:
                        - message: must be a month such as 2027-01
                          rule: self.matches('^[2-9][0-9]{3}-(0[1-9]|1[0-2])$')
                    required:
                    - month
                    type: object
                  warnings:
                    additionalProperties:
                      format: int32
                      type: integer
                    description: Warnings counts the warnings of the latest close,
                      by reason.
                    type: object
                type: object
            type: object
        type: object
    served: true
    storage: true
    subresources:
      status: {}
