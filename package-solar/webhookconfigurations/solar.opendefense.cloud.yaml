# Checks the permission to release infrastructure components.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: solar-catalog
webhooks:
  - name: layer.solar.opendefense.cloud
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: solar-catalog-webhook
        namespace: solar-system
        path: /validate-solar-opendefense-cloud-v1alpha1-layer
        port: 443
    failurePolicy: Fail
    matchPolicy: Equivalent
    sideEffects: None
    timeoutSeconds: 10
    rules:
      - apiGroups: [solar.opendefense.cloud]
        apiVersions: [v1alpha1]
        resources: [releases, profiles]
        operations: [CREATE, UPDATE]
        scope: Namespaced
    # Other updates, such as finalizer removal, work while the controller is down.
    matchConditions:
      - name: new-reference
        expression: >-
          request.operation == 'CREATE' || (request.resource.resource == 'releases'
          ? object.spec.componentVersionRef != oldObject.spec.componentVersionRef
          : object.spec.releaseRef != oldObject.spec.releaseRef)
