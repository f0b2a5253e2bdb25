# Only creations and deletions depend on a webhook, so an outage of the controller
# never blocks updates, status writes or finalizer removal.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: finops-operator-validating-webhook-configuration
webhooks:
  - name: voffering-v1alpha1.kb.io
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: finops-operator-webhook-service
        namespace: finops-operator-system
        path: /validate-finops-stakater-com-v1alpha1-offering
        port: 443
    failurePolicy: Fail
    matchPolicy: Equivalent
    sideEffects: None
    timeoutSeconds: 10
    rules:
      - apiGroups: [finops.stakater.com]
        apiVersions: [v1alpha1]
        resources: [offerings]
        operations: [CREATE, DELETE]
        scope: Namespaced
  - name: vsubscription-v1alpha1.kb.io
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: finops-operator-webhook-service
        namespace: finops-operator-system
        path: /validate-finops-stakater-com-v1alpha1-subscription
        port: 443
    failurePolicy: Fail
    matchPolicy: Equivalent
    sideEffects: None
    timeoutSeconds: 10
    rules:
      - apiGroups: [finops.stakater.com]
        apiVersions: [v1alpha1]
        resources: [subscriptions]
        operations: [CREATE]
        scope: Namespaced
  # Fails open. It returns warnings, and rejects only an endsAt in the past and
  # invalid BillingAccounts, SubscriptionSets and CostJobs.
  - name: warnings.finops.stakater.com
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: finops-operator-webhook-service
        namespace: finops-operator-system
        path: /warn-finops-stakater-com-v1alpha1
        port: 443
    failurePolicy: Ignore
    matchPolicy: Equivalent
    sideEffects: None
    timeoutSeconds: 2
    rules:
      - apiGroups: [finops.stakater.com]
        apiVersions: [v1alpha1]
        resources: [billingaccounts, costjobs, pricebooks, subscriptions, subscriptionsets]
        operations: [CREATE, UPDATE]
        scope: "*"
    matchConditions:
      - name: not-being-deleted
        expression: "!has(object.metadata.deletionTimestamp)"
      - name: costjob-closes-months
        expression: "request.resource.resource != 'costjobs' || has(object.spec.monthClose)"
      # New Subscriptions get their warnings from the webhook above.
      - name: pricebook-or-spec-edit
        expression: >-
          request.resource.resource == 'pricebooks' ||
          (request.operation == 'UPDATE' ? object.spec != oldObject.spec : request.resource.resource != 'subscriptions') ||
          (request.operation == 'UPDATE' && request.resource.resource == 'billingaccounts' &&
          object.metadata.?annotations[?'finops.stakater.com/applies-from'] != oldObject.metadata.?annotations[?'finops.stakater.com/applies-from'])
  - name: vcustommeter-v1alpha1.kb.io
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: finops-operator-webhook-service
        namespace: finops-operator-system
        path: /validate-finops-stakater-com-v1alpha1-custommeter
        port: 443
    failurePolicy: Fail
    matchPolicy: Equivalent
    sideEffects: None
    timeoutSeconds: 10
    rules:
      - apiGroups: [finops.stakater.com]
        apiVersions: [v1alpha1]
        resources: [custommeters]
        operations: [CREATE, DELETE]
        scope: Cluster
  # Validates custom and scheduled rates. It fails open.
  - name: vpricebook-v1alpha1.kb.io
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: finops-operator-webhook-service
        namespace: finops-operator-system
        path: /validate-finops-stakater-com-v1alpha1-pricebook
        port: 443
    failurePolicy: Ignore
    matchPolicy: Equivalent
    sideEffects: None
    timeoutSeconds: 2
    rules:
      - apiGroups: [finops.stakater.com]
        apiVersions: [v1alpha1]
        resources: [pricebooks]
        operations: [CREATE, UPDATE]
        scope: Namespaced
    matchConditions:
      - name: new-spec
        expression: "request.operation == 'CREATE' || object.spec != oldObject.spec"
      - name: custom-or-scheduled-rates
        expression: "has(object.spec.customRates) || has(object.spec.scheduled) || request.operation == 'UPDATE' && has(oldObject.spec.scheduled)"
  # Rejects invalid SharedCosts, and warns of edits and deletions that miss a month or drop a pool. It fails open.
  - name: vsharedcost-v1alpha1.kb.io
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: finops-operator-webhook-service
        namespace: finops-operator-system
        path: /validate-finops-stakater-com-v1alpha1-sharedcost
        port: 443
    failurePolicy: Ignore
    matchPolicy: Equivalent
    sideEffects: None
    timeoutSeconds: 2
    rules:
      - apiGroups: [finops.stakater.com]
        apiVersions: [v1alpha1]
        resources: [sharedcosts]
        operations: [CREATE, UPDATE, DELETE]
        scope: Cluster
    matchConditions:
      - name: not-being-deleted
        expression: "request.operation == 'CREATE' || !has(oldObject.metadata.deletionTimestamp)"
      - name: new-spec-or-decision
        expression: >-
          request.operation != 'UPDATE' || object.spec != oldObject.spec ||
          object.metadata.?annotations[?'finops.stakater.com/applies-from'] != oldObject.metadata.?annotations[?'finops.stakater.com/applies-from']
