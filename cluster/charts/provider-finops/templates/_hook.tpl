{{/*
finops.hook renders a Job that runs a subcommand of the provider, and its RBAC.
Helm deletes them when the Job succeeds. The argument is a dict:

  root     the chart's context
  command  the subcommand, which also names the objects
  events   the value of helm.sh/hook
  rules    the Job's RBAC rules for the whole cluster
  local    optional; its RBAC rules for the release namespace
  args     optional; the subcommand's arguments
  retries  optional; how often a failed pod is replaced (default 4)
  files    optional; mounted in a directory that is passed to the subcommand
*/}}
{{- define "finops.hook" -}}
{{- $name := printf "finops-operator-%s" .command }}
{{- $namespace := .root.Release.Namespace | quote }}
apiVersion: v1
kind: ServiceAccount
metadata:
  namespace: {{ $namespace }}
  {{- include "finops.hookMetadata" (list . $name 0) | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "finops.hookMetadata" (list . $name 0) | nindent 2 }}
rules: {{- toYaml .rules | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- include "finops.hookMetadata" (list . $name 1) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ $namespace }}
{{- if .local }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  namespace: {{ $namespace }}
  {{- include "finops.hookMetadata" (list . $name 0) | nindent 2 }}
rules: {{- toYaml .local | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  namespace: {{ $namespace }}
  {{- include "finops.hookMetadata" (list . $name 1) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ $namespace }}
{{- end }}
{{- if .files }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  namespace: {{ $namespace }}
  {{- include "finops.hookMetadata" (list . $name 0) | nindent 2 }}
data: {{- .files.AsConfig | nindent 2 }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  namespace: {{ $namespace }}
  {{- include "finops.hookMetadata" (list . $name 2) | nindent 2 }}
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: {{ dig "retries" 4 . }}
  # Helm leaves the Job behind when it times out. It must not start much later.
  activeDeadlineSeconds: 900
  template:
    spec:
      serviceAccountName: {{ $name }}
      restartPolicy: Never
      {{- include "finops.podSpec" .root | nindent 6 }}
      containers:
        - name: {{ .command }}
          image: {{ include "finops.image" .root | quote }}
          resources: {{- toYaml .root.Values.resources | nindent 12 }}
          securityContext: {{- include "finops.containerSecurityContext" . | nindent 12 }}
          args:
            - {{ .command }}
            {{- with .args }}{{ toYaml . | nindent 12 }}{{ end }}
      {{- if .files }}
            - /files
          volumeMounts:
            - name: files
              mountPath: /files
      volumes:
        - name: files
          configMap:
            name: {{ $name }}
      {{- end }}
{{- end }}

{{/* finops.hookMetadata takes (list HOOK NAME WEIGHT). */}}
{{- define "finops.hookMetadata" -}}
{{- $hook := index . 0 -}}
name: {{ index . 1 }}
labels: {{- include "finops.labels" $hook.root | nindent 2 }}
annotations:
  helm.sh/hook: {{ $hook.events }}
  helm.sh/hook-weight: {{ index . 2 | quote }}
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
