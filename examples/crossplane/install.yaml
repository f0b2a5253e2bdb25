# Installs provider-finops as a Crossplane package. It needs the namespace opencost
# and two Secrets; see docs/operations/install.md#install-with-crossplane.
apiVersion: pkg.crossplane.io/v1beta1
kind: DeploymentRuntimeConfig
metadata:
  name: provider-finops
spec:
  serviceAccountTemplate:
    metadata:
      name: provider-finops
  deploymentTemplate:
    spec:
      replicas: 1 # With more replicas, the leader reconciles and all serve webhooks.
      selector: {}
      template:
        metadata:
          annotations:
            prometheus.io/scrape: "false" # Scraping by annotation would lack TLS and a token.
        spec:
          # Without both security contexts Crossplane sets user 2000, which OpenShift rejects.
          securityContext:
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: package-runtime
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              args:
                - --leader-election
                - --metrics-bind-address=:8443
                - --webhook-bind-address=:10250
              env:
                - name: POSTGRES_CONNECTION_STRING
                  valueFrom:
                    secretKeyRef:
                      name: finops-operator-postgres-config
                      key: POSTGRES_CONNECTION_STRING
                - name: OPENCOST_CONNECTION_STRING
                  valueFrom:
                    secretKeyRef:
                      name: finops-operator-opencost-config
                      key: OPENCOST_CONNECTION_STRING
                - name: OPENCOST_DEPLOYMENT_NAME
                  value: opencost
                - name: OPENCOST_DEPLOYMENT_NAMESPACE
                  value: opencost
                - name: PROMETHEUS_URL # For CustomMeters.
                  valueFrom:
                    secretKeyRef:
                      name: finops-operator-prometheus-config
                      key: PROMETHEUS_URL
                      optional: true
                - name: POD_NAME # The collectors use this pod's image and pull Secrets.
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.name
                - name: CLUSTER_ID
                  value: default
              ports: # Crossplane finds the first two by name.
                - name: webhook
                  containerPort: 10250 # The default firewalls of EKS and GKE admit this port.
                - name: metrics
                  containerPort: 8443
                - name: probes
                  containerPort: 8081
              livenessProbe:
                httpGet:
                  path: /healthz
                  port: probes
                initialDelaySeconds: 15
                periodSeconds: 20
                timeoutSeconds: 10 # Avoid restarts caused by slow responses on a busy node.
              readinessProbe:
                httpGet:
                  path: /readyz
                  port: probes
                periodSeconds: 5
                timeoutSeconds: 5
              resources:
                requests:
                  cpu: 100m
                  memory: 128Mi
                limits:
                  memory: 1Gi
---
apiVersion: pkg.crossplane.io/v1
kind: Provider
metadata:
  name: provider-finops
spec:
  package: registry.example.org/provider-finops/provider-finops:v0.1.0
  runtimeConfigRef:
    name: provider-finops
---
# Lets the controller read the image of its own pod.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: provider-finops-pod-reader
  namespace: crossplane-system
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: provider-finops-pod-reader
  namespace: crossplane-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: provider-finops-pod-reader
subjects:
  - kind: ServiceAccount
    name: provider-finops
    namespace: crossplane-system

# The rest is generated from cluster/install/access and package/rbac by "make generate".
---
apiVersion: v1
kind: Namespace
metadata:
  name: finops-operator-system
  labels:
    # The controller and collectors comply with this Pod Security level.
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/enforce-version: latest
---
# The controller's ServiceAccount, and the default for collector pods.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: finops-operator-controller-manager
  namespace: finops-operator-system
---
# Least-privilege ServiceAccounts for the collectors. Select one with the
# finops.stakater.com/service-account annotation on a CostJob.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: finops-operator-allocation-runner
  namespace: finops-operator-system
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: finops-operator-charge-runner
  namespace: finops-operator-system
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: finops-operator-meter-runner
  namespace: finops-operator-system
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: finops-operator-close-runner
  namespace: finops-operator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-manager-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [finopsproviders, pricebooks, costjobs, offerings, subscriptions]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [offerings, subscriptions] # the finalizer
    verbs: [patch]
  - apiGroups: [finops.stakater.com]
    resources: [costjobs] # the annotation effective-schedule
    verbs: [patch]
  - apiGroups: [finops.stakater.com]
    resources: [finopsproviders/status, pricebooks/status, costjobs/status, offerings/status, subscriptions/status]
    verbs: [update]
  - apiGroups: [finops.stakater.com]
    resources: [custommeters] # patch: the finalizer
    verbs: [list, watch, patch]
  - apiGroups: [finops.stakater.com]
    resources: [custommeters/status]
    verbs: [update]
  - apiGroups: [finops.stakater.com]
    resources: [costjobs/finalizers] # required by OwnerReferencesPermissionEnforcement
    verbs: [update]
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts, sharedcosts, subscriptionsets]
    verbs: [list, watch, patch] # patch: the finalizer
  - apiGroups: [finops.stakater.com]
    resources: [subscriptionsets] # whether a deleted Subscription is recreated
    verbs: [get]
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts/status, sharedcosts/status, subscriptionsets/status]
    verbs: [update]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions] # those of a SubscriptionSet
    verbs: [create, delete]
  - apiGroups: [batch]
    resources: [cronjobs]
    verbs: [get, list, watch, create, update]
  - apiGroups: [""]
    resources: [secrets] # <costjob>-costjob-secret, next to each CostJob; read one by one
    verbs: [get, create, update]
  - apiGroups: [""]
    resources: [namespaces] # their labels
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: finops-operator-manager-rolebinding
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: finops-operator-manager-role
subjects:
  - kind: ServiceAccount
    name: provider-finops
    namespace: crossplane-system
  - kind: ServiceAccount
    name: finops-operator-controller-manager
    namespace: finops-operator-system
---
# Read access to Subscription targets, aggregated from ClusterRoles labeled
# finops.stakater.com/aggregate-to-target-reader.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: finops-operator-target-reader
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: finops-operator-target-reader
subjects:
  - kind: ServiceAccount
    name: provider-finops
    namespace: crossplane-system
  - kind: ServiceAccount
    name: finops-operator-controller-manager
    namespace: finops-operator-system
---
# Leader election (--leader-elect).
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: finops-operator-leader-election-role
  namespace: finops-operator-system
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: finops-operator-leader-election-rolebinding
  namespace: finops-operator-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: finops-operator-leader-election-role
subjects:
  - kind: ServiceAccount
    name: provider-finops
    namespace: crossplane-system
  - kind: ServiceAccount
    name: finops-operator-controller-manager
    namespace: finops-operator-system
---
# Lets the controller update OpenCost's prices and restart it. The namespace must
# exist. If OpenCost runs elsewhere, change the namespace of both objects and the
# controller's OPENCOST_DEPLOYMENT_NAMESPACE.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: finops-operator-opencost
  namespace: opencost
rules:
  - apiGroups: [""]
    resources: [configmaps] # the pricing document
    verbs: [get, list, watch, create, patch]
  - apiGroups: [apps]
    resources: [deployments] # restarts
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: finops-operator-opencost
  namespace: opencost
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: finops-operator-opencost
subjects:
  - kind: ServiceAccount
    name: provider-finops
    namespace: crossplane-system
  - kind: ServiceAccount
    name: finops-operator-controller-manager
    namespace: finops-operator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-allocation-runner-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [costjobs]
    verbs: [get]
  - apiGroups: [finops.stakater.com]
    resources: [pricebooks]
    verbs: [list]
  - apiGroups: [finops.stakater.com]
    resources: [costjobs/status] # the execution record
    verbs: [patch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-charge-runner-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [costjobs, offerings, subscriptions]
    verbs: [get, list]
  - apiGroups: [finops.stakater.com]
    resources: [pricebooks]
    verbs: [list]
  - apiGroups: [finops.stakater.com]
    resources: [costjobs/status] # the execution record
    verbs: [patch]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions, subscriptions/status] # release; costs
    verbs: [patch]
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts, sharedcosts]
    verbs: [list]
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts/status, sharedcosts/status] # totals, balances and pools
    verbs: [patch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-meter-runner-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [costjobs]
    verbs: [get]
  - apiGroups: [finops.stakater.com]
    resources: [custommeters, pricebooks]
    verbs: [list]
  - apiGroups: [finops.stakater.com]
    resources: [costjobs/status] # the execution record
    verbs: [patch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-close-runner-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [costjobs] # only the oldest of its type acts
    verbs: [get, list]
  - apiGroups: [finops.stakater.com]
    resources: [costjobs/status] # conditions and the execution record
    verbs: [patch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
# The controller's ServiceAccount is included because it is the default for
# collector pods and because of --builtin-release-after. It can already update the
# resources that the collectors patch.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: finops-operator-allocation-runner-rolebinding
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: finops-operator-allocation-runner-role
subjects:
  - kind: ServiceAccount
    name: provider-finops
    namespace: crossplane-system
  - kind: ServiceAccount
    name: finops-operator-allocation-runner
    namespace: finops-operator-system
  - kind: ServiceAccount
    name: finops-operator-controller-manager
    namespace: finops-operator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: finops-operator-charge-runner-rolebinding
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: finops-operator-charge-runner-role
subjects:
  - kind: ServiceAccount
    name: provider-finops
    namespace: crossplane-system
  - kind: ServiceAccount
    name: finops-operator-charge-runner
    namespace: finops-operator-system
  - kind: ServiceAccount
    name: finops-operator-controller-manager
    namespace: finops-operator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: finops-operator-meter-runner-rolebinding
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: finops-operator-meter-runner-role
subjects:
  - kind: ServiceAccount
    name: provider-finops
    namespace: crossplane-system
  - kind: ServiceAccount
    name: finops-operator-meter-runner
    namespace: finops-operator-system
  - kind: ServiceAccount
    name: finops-operator-controller-manager
    namespace: finops-operator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: finops-operator-close-runner-rolebinding
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: finops-operator-close-runner-role
subjects:
  - kind: ServiceAccount
    name: provider-finops
    namespace: crossplane-system
  - kind: ServiceAccount
    name: finops-operator-close-runner
    namespace: finops-operator-system
  - kind: ServiceAccount
    name: finops-operator-controller-manager
    namespace: finops-operator-system
---
# Lets the controller authenticate and authorize metrics requests.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-metrics-auth-role
rules:
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: finops-operator-metrics-auth-rolebinding
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: finops-operator-metrics-auth-role
subjects:
  - kind: ServiceAccount
    name: provider-finops
    namespace: crossplane-system
  - kind: ServiceAccount
    name: finops-operator-controller-manager
    namespace: finops-operator-system
---
# Bind this role to your Prometheus ServiceAccount.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-metrics-reader
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
---
# User-facing roles. They have no bindings by default.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-billingaccount-admin-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts]
    verbs: ["*"]
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-billingaccount-editor-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-billingaccount-viewer-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [billingaccounts/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-costjob-admin-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [costjobs]
    verbs: ["*"]
  - apiGroups: [finops.stakater.com]
    resources: [costjobs/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-costjob-editor-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [costjobs]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [costjobs/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-costjob-viewer-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [costjobs]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [costjobs/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-custommeter-admin-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [custommeters]
    verbs: ["*"]
  - apiGroups: [finops.stakater.com]
    resources: [custommeters/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-custommeter-editor-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [custommeters]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [custommeters/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-custommeter-viewer-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [custommeters]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [custommeters/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-finopsprovider-admin-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [finopsproviders]
    verbs: ["*"]
  - apiGroups: [finops.stakater.com]
    resources: [finopsproviders/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-finopsprovider-editor-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [finopsproviders]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [finopsproviders/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-finopsprovider-viewer-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [finopsproviders]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [finopsproviders/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-offering-admin-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [offerings]
    verbs: ["*"]
  - apiGroups: [finops.stakater.com]
    resources: [offerings/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-offering-editor-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [offerings]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [offerings/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-offering-viewer-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [offerings]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [offerings/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-pricebook-admin-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [pricebooks]
    verbs: ["*"]
  - apiGroups: [finops.stakater.com]
    resources: [pricebooks/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-pricebook-editor-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [pricebooks]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [pricebooks/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-pricebook-viewer-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [pricebooks]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [pricebooks/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-sharedcost-admin-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [sharedcosts]
    verbs: ["*"]
  - apiGroups: [finops.stakater.com]
    resources: [sharedcosts/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-sharedcost-editor-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [sharedcosts]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [sharedcosts/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-sharedcost-viewer-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [sharedcosts]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [sharedcosts/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-subscription-admin-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions]
    verbs: ["*"]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-subscription-editor-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-subscription-viewer-role
  labels:
    # The built-in edit and admin roles include view.
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptions/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-subscriptionset-admin-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [subscriptionsets]
    verbs: ["*"]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptionsets/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-subscriptionset-editor-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [subscriptionsets]
    verbs: [create, delete, get, list, patch, update, watch]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptionsets/status]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-subscriptionset-viewer-role
rules:
  - apiGroups: [finops.stakater.com]
    resources: [subscriptionsets]
    verbs: [get, list, watch]
  - apiGroups: [finops.stakater.com]
    resources: [subscriptionsets/status]
    verbs: [get]
---
# Read access to Subscription targets. Bind the first ClusterRole to the
# controller's ServiceAccount. It aggregates labeled roles such as the second; add
# one for each further target kind.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-target-reader
aggregationRule:
  clusterRoleSelectors:
    - matchLabels:
        finops.stakater.com/aggregate-to-target-reader: "true"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: finops-operator-target-reader-workloads
  labels:
    finops.stakater.com/aggregate-to-target-reader: "true"
rules:
  - apiGroups: [apps, batch]
    resources: ["*"]
    verbs: [get, list, watch]
