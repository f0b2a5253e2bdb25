{{- $database := .Values.database }}
{{- $opencost := .Values.opencost }}
{{- if not (include "finops.hasOpenCost" .) }}
  {{- if $opencost.tenantOperator }}{{ fail "opencost.tenantOperator needs opencost.enabled" }}{{ end }}
  {{- $opencost = dict }}
{{- end }}
{{- $prometheus := .Values.prometheus | default dict }}
{{- if and (not (include "finops.hasPrometheus" .)) (values $prometheus | compact) }}
  {{- fail "the values under prometheus need prometheus.url or prometheus.existingSecret" }}
{{- end }}
{{- if contains "@" ($prometheus.url | default "") }}
  {{- fail "prometheus.url contains credentials: store the URL in a Secret and set prometheus.existingSecret" }}
{{- end }}
{{- if and $prometheus.tokenSecret $prometheus.useServiceAccountToken }}
  {{- fail "set only one of prometheus.tokenSecret and prometheus.useServiceAccountToken" }}
{{- end }}
{{- if and $prometheus.sigv4Region (or $prometheus.tokenSecret $prometheus.useServiceAccountToken) }}
  {{- fail "prometheus.sigv4Region replaces a token: unset prometheus.tokenSecret and prometheus.useServiceAccountToken" }}
{{- end }}
{{- $webhookPort := include "finops.webhookPorts" . | fromJsonArray | first | int }}
{{- if has $webhookPort (list 8081 8443) }}
  {{- fail (printf "webhookPort %d is taken: the probes use 8081 and the metrics 8443" $webhookPort) }}
{{- end }}
{{- $maxAccounts := dig "maxAccounts" 1000 (.Values.metrics | default dict) | int }}
{{- $costJobNamespaces := "*" }}
{{- if include "finops.reservesPrices" . }}
  {{- $costJobNamespaces = prepend (.Values.tenantIsolation.costJobNamespaces | default list) .Release.Namespace | uniq | join "," }}
{{- end }}
{{- $mounts := list }}
{{- with $database.tlsSecret }}{{ $mounts = append $mounts (dict "secretName" . "mountPath" "/etc/finops/postgres") }}{{ end }}
{{- with $opencost.caSecret }}{{ $mounts = append $mounts (dict "secretName" . "mountPath" "/etc/finops/opencost") }}{{ end }}
{{- with $prometheus.caSecret }}{{ $mounts = append $mounts (dict "secretName" . "mountPath" "/etc/finops/prometheus") }}{{ end }}
{{- if and $opencost.tokenSecret $opencost.useServiceAccountToken }}
  {{- fail "set only one of opencost.tokenSecret and opencost.useServiceAccountToken" }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: finops-operator-controller-manager
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "finops.selectorLabels" . | nindent 4 }}
    {{- include "finops.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicaCount }}
  selector:
    matchLabels: {{- include "finops.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "finops.selectorLabels" . | nindent 8 }}
      annotations:
        checksum/opencost-url: {{ $opencost.url | default "" | sha256sum | quote }}
        {{- with (.Values.serviceAccountAnnotations).controller }}{{/* A pod gets its AWS role when it is created. */}}
        checksum/service-account: {{ toJson . | sha256sum | quote }}
        {{- end }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      serviceAccountName: finops-operator-controller-manager
      terminationGracePeriodSeconds: 20
      {{- include "finops.podSpec" . | nindent 6 }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      volumes:
        - name: webhook-certificate
          secret:
            secretName: {{ include "finops.webhookSecret" . }}
        {{- range $mounts }}
        - name: {{ base .mountPath }}
          secret:
            secretName: {{ .secretName | quote }}
        {{- end }}
      containers:
        - name: manager
          image: {{ include "finops.image" . | quote }}
          args:
            - --mode=controller
            - --leader-elect
            - --health-probe-bind-address=:8081
            - --metrics-bind-address=:8443
            - --webhook-cert-path=/tmp/k8s-webhook-server/serving-certs
            - --webhook-bind-address=:{{ $webhookPort }}
            {{- if ne $maxAccounts 1000 }}{{/* Passing the default would export amounts despite --metrics-secure=false. */}}
            - --metrics-max-accounts={{ $maxAccounts }}
            {{- end }}
            {{- if ne $costJobNamespaces "finops-operator-system" }}{{/* The default. */}}
            - --costjob-namespaces={{ $costJobNamespaces }}
            {{- end }}
            {{- with .Values.extraArgs }}{{ toYaml . | nindent 12 }}{{ end }}
          env:
            - name: POSTGRES_CONNECTION_STRING
              valueFrom:
                secretKeyRef:
                  {{- include "finops.databaseSecret" . | fromJson | toYaml | nindent 18 }}
            {{- if $opencost }}
            - name: OPENCOST_CONNECTION_STRING
              valueFrom:
                secretKeyRef:
                  name: {{ $opencost.existingSecret | default "finops-operator-opencost-config" | quote }}
                  key: {{ $opencost.existingSecretKey | quote }}
            - name: OPENCOST_DEPLOYMENT_NAME
              value: {{ $opencost.deployment | quote }}
            - name: OPENCOST_DEPLOYMENT_NAMESPACE
              value: {{ $opencost.namespace | quote }}
            {{- end }}
            {{- if $prometheus.existingSecret }}
            - name: PROMETHEUS_URL
              valueFrom:
                secretKeyRef:
                  name: {{ $prometheus.existingSecret | quote }}
                  key: PROMETHEUS_URL
            {{- else if $prometheus.url }}
            - name: PROMETHEUS_URL
              value: {{ $prometheus.url | quote }}
            {{- end }}
            {{- with $prometheus.tokenSecret }}
            - name: PROMETHEUS_BEARER_TOKEN
              valueFrom:
                secretKeyRef:
                  name: {{ quote . }}
                  key: token
            {{- end }}
            {{- if $prometheus.useServiceAccountToken }}
            - name: PROMETHEUS_BEARER_TOKEN_FILE
              value: /var/run/secrets/kubernetes.io/serviceaccount/token
            {{- end }}
            {{- if $prometheus.caSecret }}
            - name: PROMETHEUS_CA_FILE
              value: /etc/finops/prometheus/ca.crt
            {{- end }}
            {{- with $prometheus.sigv4Region }}
            - name: PROMETHEUS_SIGV4_REGION
              value: {{ quote . }}
            {{- end }}
            {{- if $prometheus.headersSecret }}
            - name: PROMETHEUS_HEADERS
              valueFrom:
                secretKeyRef:
                  name: {{ $prometheus.headersSecret | quote }}
                  key: headers
            {{- else if $prometheus.headers }}
            - name: PROMETHEUS_HEADERS
              value: |
                {{- range $name, $value := $prometheus.headers }}
                {{ $name }}: {{ $value }}
                {{- end }}
            {{- end }}
            - name: OPERATOR_IMAGE
              value: {{ .Values.collectorImage | default (include "finops.image" .) | quote }}
            - name: IMAGE_PULL_SECRETS
              value: {{ .Values.imagePullSecrets | default list | toJson | quote }}
            - name: CLUSTER_ID
              value: {{ .Values.clusterID | quote }}
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.namespace
            {{- with $database.schema }}
            - name: FINOPS_DB_SCHEMA
              value: {{ quote . }}
            {{- end }}
            {{- if $opencost.tenantOperator }}
            - name: MTO_ENABLED
              value: "true"
            {{- end }}
            {{- with $opencost.tokenSecret }}
            - name: OPENCOST_BEARER_TOKEN
              valueFrom:
                secretKeyRef:
                  name: {{ quote . }}
                  key: token
            {{- end }}
            {{- if $opencost.useServiceAccountToken }}
            - name: OPENCOST_BEARER_TOKEN_FILE
              value: /var/run/secrets/kubernetes.io/serviceaccount/token
            {{- end }}
            {{- if $opencost.caSecret }}
            - name: OPENCOST_CA_FILE
              value: /etc/finops/opencost/ca.crt
            {{- end }}
            {{- with $mounts }}
            - name: COLLECTOR_SECRET_MOUNTS
              value: {{ toJson . | quote }}
            {{- end }}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - name: webhooks
              containerPort: {{ $webhookPort }}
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
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext: {{- include "finops.containerSecurityContext" . | nindent 12 }}
          volumeMounts:
            - name: webhook-certificate
              mountPath: /tmp/k8s-webhook-server/serving-certs
              readOnly: true
            {{- range $mounts }}
            - name: {{ base .mountPath }}
              mountPath: {{ .mountPath }}
              readOnly: true
            {{- end }}
