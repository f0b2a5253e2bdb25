{{- /* The value is absent after "helm upgrade --reuse-values" from a chart without it. */}}
{{- $ui := .Values.ui | default dict }}
{{- if $ui.enabled }}
{{- if not (and $ui.replicaCount $ui.ingress ($ui.oauth2Proxy).image) }}
  {{- fail "the defaults of ui are missing: upgrade with --reset-then-reuse-values instead of --reuse-values" }}
{{- end }}
{{- if not (.Values.billingAPI).enabled }}
  {{- fail "ui.enabled needs billingAPI.enabled: the page reads all reports from the billing API" }}
{{- end }}
{{- $ingress := $ui.ingress }}
{{- $proxy := $ui.oauth2Proxy }}
{{- if and (or $ingress.enabled $proxy.enabled) (not $ui.url) }}
  {{- fail "set ui.url to the page's public address, such as https://bills.example.org" }}
{{- end }}
{{- if $proxy.enabled }}
  {{- range list "issuerURL" "clientID" "existingSecret" }}
    {{- if not (get $proxy .) }}
      {{- fail (printf "set ui.oauth2Proxy.%s, or set ui.oauth2Proxy.enabled=false to use your own proxy" .) }}
    {{- end }}
  {{- end }}
  {{- if regexMatch "--(client|cookie)-secret(=| |$)" (join " " $proxy.extraArgs) }}
    {{- fail "ui.oauth2Proxy.extraArgs contains a secret: store it in the Secret of ui.oauth2Proxy.existingSecret" }}
  {{- end }}
{{- else if and $ingress.enabled (not $ingress.annotations) }}
  {{- fail "nothing signs users in: enable ui.oauth2Proxy, set ui.ingress.annotations for your proxy, or set ui.ingress.enabled=false and route your proxy to the Service finops-operator-ui" }}
{{- end }}
{{- $url := urlParse ($ui.url | default "") }}
{{- $host := regexReplaceAll ":[0-9]+$" $url.host "" }}
{{- if and $ingress.enabled (regexMatch "^[0-9.]+$" $host) }}
  {{- fail "ui.url has an IP address, but an Ingress needs a DNS name" }}
{{- end }}
{{- $prefix := trimSuffix "/" $url.path }}
{{- $name := "finops-operator-ui" }}
{{- $selector := dict "app.kubernetes.io/name" "finops-ui" }}
{{- $metadata := dict "name" $name "namespace" .Release.Namespace "labels" (merge (include "finops.labels" . | fromYaml) $selector) }}
{{- $port := ternary 4180 8080 (eq $proxy.enabled true) }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- toYaml $metadata | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- toYaml $metadata | nindent 2 }}
spec:
  replicas: {{ $ui.replicaCount }}
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ toJson $selector }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 20
      {{- include "finops.podSpec" . | nindent 6 }}
      volumes:
        - name: cluster-ca
          configMap:
            name: kube-root-ca.crt
        {{- if and $proxy.enabled $proxy.caSecret }}
        - name: issuer-ca
          secret:
            secretName: {{ $proxy.caSecret | quote }}
            items: [{key: ca.crt, path: ca.crt}]
        {{- end }}
      containers:
        - name: ui
          image: {{ include "finops.image" . | quote }}
          args:
            - --mode=ui
            - --health-probe-bind-address=:8081
            - --ui-ca-file=/etc/finops/cluster/ca.crt
            - --ui-path-prefix={{ $prefix }}/
            {{- if $proxy.enabled }}
            - --ui-bind-address=127.0.0.1:8080
            - --ui-sign-out-url={{ $prefix }}/oauth2/sign_out
            {{- else }}
            - --ui-bind-address=:8080
            {{- end }}
            {{- with $ui.extraArgs }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: probes, containerPort: 8081}
            {{- if not $proxy.enabled }}
            - {name: http, containerPort: {{ $port }}}
            {{- end }}
          livenessProbe:
            httpGet: {path: /healthz, port: probes}
            initialDelaySeconds: 15
            periodSeconds: 20
            timeoutSeconds: 10
          readinessProbe:
            httpGet: {path: /readyz, port: probes}
            periodSeconds: 5
            timeoutSeconds: 5
          lifecycle:
            preStop:
              sleep: {seconds: 5} # Keep serving until the Service has dropped this pod.
          resources: {{- toYaml $ui.resources | nindent 12 }}
          securityContext: {{- include "finops.containerSecurityContext" . | nindent 12 }}
          volumeMounts:
            - {name: cluster-ca, mountPath: /etc/finops/cluster, readOnly: true}
        {{- if $proxy.enabled }}
        - name: oauth2-proxy
          image: {{ $proxy.image | quote }}
          args:
            - --http-address=:{{ $port }}
            - --upstream=http://127.0.0.1:8080/
            - --upstream-timeout=75s # Longer than the page's.
            - --provider=oidc
            - --provider-display-name=single sign-on
            - {{ printf "--oidc-issuer-url=%s" $proxy.issuerURL | quote }}
            - {{ printf "--client-id=%s" $proxy.clientID | quote }}
            - {{ printf "--scope=%s" $proxy.scope | quote }}
            {{- if $proxy.caSecret }}
            - --provider-ca-file=/etc/finops/issuer/ca.crt
            {{- end }}
            - --code-challenge-method=S256
            - --approval-prompt=auto
            - --email-domain=* # RBAC decides what a user sees.
            - --proxy-prefix={{ $prefix }}/oauth2
            - --redirect-url=https://{{ $url.host }}{{ $prefix }}/oauth2/callback
            - --api-route=^{{ $prefix }}/(apis/|context$) # A script cannot follow a redirect to the issuer.
            - --pass-authorization-header=true # The ID token, which the API server verifies.
            - --pass-basic-auth=false
            - --pass-user-headers=false
            - --proxy-websockets=false
            - --cookie-name=__Secure-finops
            - --cookie-path={{ $prefix | default "/" }}
            - --cookie-samesite=lax
            - --cookie-expire=12h
            - --cookie-refresh={{ $proxy.refresh }}
            - --silence-ping-logging=true
            {{- with $proxy.extraArgs }}{{ toYaml . | nindent 12 }}{{ end }}
          env:
            - name: OAUTH2_PROXY_CLIENT_SECRET
              valueFrom:
                secretKeyRef: {name: {{ $proxy.existingSecret | quote }}, key: client-secret}
            - name: OAUTH2_PROXY_COOKIE_SECRET
              valueFrom:
                secretKeyRef: {name: {{ $proxy.existingSecret | quote }}, key: cookie-secret}
          ports:
            - {name: http, containerPort: {{ $port }}}
          livenessProbe:
            httpGet: {path: /ping, port: http}
            initialDelaySeconds: 15
            periodSeconds: 20
            timeoutSeconds: 10
          readinessProbe:
            httpGet: {path: /ready, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
          lifecycle:
            preStop:
              sleep: {seconds: 5}
          resources: {{- toYaml $proxy.resources | nindent 12 }}
          securityContext: {{- include "finops.containerSecurityContext" . | nindent 12 }}
          {{- if $proxy.caSecret }}
          volumeMounts:
            - {name: issuer-ca, mountPath: /etc/finops/issuer, readOnly: true}
          {{- end }}
        {{- end }}
---
apiVersion: v1
kind: Service
metadata: {{- toYaml $metadata | nindent 2 }}
spec:
  selector: {{ toJson $selector }}
  ports:
    - {name: http, port: 80, targetPort: http}
{{- if $ingress.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- toYaml $metadata | nindent 2 }}
  {{- with $ingress.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - hosts: [{{ quote $host }}]
      {{- with $ingress.tlsSecret }}
      secretName: {{ quote . }}
      {{- end }}
  rules:
    - host: {{ quote $host }}
      http:
        paths:
          - path: {{ $prefix | default "/" | quote }}
            pathType: Prefix
            backend:
              service: {name: {{ $name }}, port: {name: http}}
{{- end }}
{{- if .Values.networkPolicy.enabled }}
{{- $https := list "443" "6443" }}
{{- if $proxy.enabled }}
  {{- $https = append $https (regexFind ":[0-9]+$" (urlParse $proxy.issuerURL).host | trimPrefix ":" | default "443") }}
{{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- toYaml $metadata | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{ toJson $selector }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - {port: {{ $port }}, protocol: TCP}
  egress:
    - ports: # DNS; OpenShift's DNS pods listen on 5353
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
        - {port: 5353, protocol: UDP}
        - {port: 5353, protocol: TCP}
    - ports: # the API server and the OIDC issuer
        {{- range uniq $https }}
        - {port: {{ . }}, protocol: TCP}
        {{- end }}
    {{- with .Values.networkPolicy.extraEgress }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}
{{- end }}
