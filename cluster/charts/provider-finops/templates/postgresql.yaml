{{- if include "finops.hasPostgreSQL" . }}
{{- $postgresql := .Values.postgresql }}
{{- if not (and $postgresql.image $postgresql.size) }}
  {{- fail "the defaults of postgresql are missing: upgrade with --reset-then-reuse-values instead of --reuse-values" }}
{{- end }}
{{- if ne .Values.database.existingSecret "finops-operator-postgres-config" }}
  {{- fail "postgresql.enabled ignores database.existingSecret: unset one of them" }}
{{- end }}
{{- $name := "finops-operator-postgresql" }}
{{- $selector := dict "app.kubernetes.io/name" "finops-postgresql" }}
{{- $metadata := dict "name" $name "namespace" .Release.Namespace "labels" (merge (include "finops.labels" . | fromYaml) $selector) }}
{{- $pod := include "finops.podSpec" . | fromYaml }}
{{- with $postgresql.userID }}{{/* The image's own user is root. */}}
  {{- $_ := merge $pod.securityContext (dict "runAsUser" (int .) "runAsGroup" (int .) "fsGroup" (int .)) }}
{{- end }}
{{- $_ := set $pod.securityContext "fsGroupChangePolicy" "OnRootMismatch" }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- toYaml $metadata | nindent 2 }}
  annotations: {{- include "finops.keep" . | nindent 4 }}
spec:
  accessModes: [ReadWriteOnce]
  {{- with $postgresql.storageClassName }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ $postgresql.size | quote }}
---
apiVersion: v1
kind: Service
metadata: {{- toYaml $metadata | nindent 2 }}
spec:
  selector: {{ toJson $selector }}
  ports:
    - {name: postgresql, port: 5432, targetPort: postgresql}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- toYaml $metadata | nindent 2 }}
spec:
  replicas: 1
  serviceName: {{ $name }}
  podManagementPolicy: Parallel # Otherwise an upgrade does not replace a pod that cannot start.
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ toJson $selector }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 90
      {{- toYaml $pod | nindent 6 }}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: {{ $name }}}}
        - {name: socket, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
        - {name: shm, emptyDir: {medium: Memory}} # Parallel queries need more than the default 64 MiB.
      containers:
        - name: postgresql
          image: {{ $postgresql.image | quote }}
          env:
            # initdb needs an empty directory of its own user, which the volume's root is not.
            - {name: PGDATA, value: /var/lib/postgresql/data/pgdata}
            - {name: POSTGRES_USER, value: finops}
            - {name: POSTGRES_DB, value: finops}
            # By default, connections from 127.0.0.1, such as those of a mesh's proxy, need no password.
            - {name: POSTGRES_INITDB_ARGS, value: --auth-host=scram-sha-256 --data-checksums}
            - name: POSTGRES_PASSWORD
              valueFrom:
                secretKeyRef: {name: {{ $name }}, key: password}
          ports:
            - {name: postgresql, containerPort: 5432}
          # Over TCP, because the temporary server of the first start has only a socket. There is
          # no liveness probe, which could interrupt a recovery.
          readinessProbe:
            exec:
              command: [pg_isready, --host=127.0.0.1, --username=finops, --dbname=finops]
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{- toYaml $postgresql.resources | nindent 12 }}
          securityContext: {{- include "finops.containerSecurityContext" . | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/postgresql/data}
            - {name: socket, mountPath: /var/run/postgresql}
            - {name: tmp, mountPath: /tmp}
            - {name: shm, mountPath: /dev/shm}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- toYaml $metadata | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{ toJson $selector }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: 5432, protocol: TCP}
      from:
        - podSelector:
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [finops-operator, finops-billing-api]}
        - podSelector:
            matchLabels: {app.kubernetes.io/managed-by: finops-operator}
          {{- if include "finops.reservesPrices" . }}
          namespaceSelector:
            matchExpressions:
              - key: kubernetes.io/metadata.name
                operator: In
                values: {{ prepend (.Values.tenantIsolation.costJobNamespaces | default list) .Release.Namespace | uniq | toJson }}
          {{- else }}
          namespaceSelector: {}
          {{- end }}
{{- end }}
{{- end }}
