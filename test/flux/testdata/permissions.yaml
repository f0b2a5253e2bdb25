components:
  - name: example.com/settings
    provider: {name: example.com}
    resources:
      - name: manifests
        type: kubernetesManifest
        input: {type: utf8, text: "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}"}
  - name: example.com/role
    provider: {name: example.com}
    resources:
      - name: manifests
        type: kubernetesManifest
        input: {type: utf8, text: "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: packaged}}"}
