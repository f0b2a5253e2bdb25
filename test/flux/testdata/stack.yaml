# app needs database, which needs the cluster-wide operator.
components:
  - name: example.com/operator
    provider: {name: example.com}
    resources:
      - name: manifests
        type: kubernetesManifest
        input:
          type: utf8
          text: |
            {apiVersion: v1, kind: Namespace, metadata: {name: operator-system, labels: {team: platform}}}
            ---
            {apiVersion: example.com/v1, kind: Workload, metadata: {name: operator, namespace: operator-system}, spec: {version: ${VERSION}}}
  - name: example.com/database
    provider: {name: example.com}
    componentReferences:
      - name: operator
        componentName: example.com/operator
        version: ${VERSION}
        labels: [{name: ocm.software/solar/cluster-wide, value: true, signing: true}]
    resources:
      - name: manifests
        type: kubernetesManifest
        input:
          type: utf8
          text: "{apiVersion: v1, kind: ConfigMap, metadata: {name: database}, data: {version: ${VERSION}}}"
  - name: example.com/app
    provider: {name: example.com}
    componentReferences:
      - {name: database, componentName: example.com/database, version: "${VERSION}"}
    resources:
      - {name: image, type: ociImage, access: {type: relativeOciReference, reference: "mirror/acme/app:1"}}
      - name: manifests
        type: kubernetesManifest
        input:
          type: utf8
          text: |
            {apiVersion: v1, kind: Namespace, metadata: {name: packaged}}
            ---
            {apiVersion: v1, kind: ConfigMap, metadata: {name: app, namespace: packaged}, data: {version: ${VERSION}}}
            ---
            {apiVersion: v1, kind: PodTemplate, metadata: {name: app}, template: {spec: {containers: [{name: app, image: "example.com/acme/app:1"}]}}}
