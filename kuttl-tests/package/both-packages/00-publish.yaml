# provider-solar runs beside provider-finops. It discovers a component and publishes
# its Release, which a Subscription waits for.
apiVersion: kuttl.dev/v1beta1
kind: TestStep
commands:
  - script: |
      set -e
      solarctl package push - --registry "http://$REGISTRY" <<END
      components:
        - name: example.com/shop
          version: 1.0.0
          provider: {name: example.com}
          resources:
            - name: manifests
              type: kubernetesManifest
              input: {type: utf8, text: "{apiVersion: v1, kind: ConfigMap, metadata: {name: shop}}"}
      END
      kubectl create secret generic registry -n "$NAMESPACE" --from-literal=username=any --from-literal=password=any
      kubectl apply -n "$NAMESPACE" -f - <<END
      apiVersion: solar.opendefense.cloud/v1alpha1
      kind: Registry
      metadata: {name: local}
      spec: {hostname: "$REGISTRY", plainHTTP: true, scanInterval: 1h, solarSecretRef: {name: registry}}
      ---
      apiVersion: solar.opendefense.cloud/v1alpha1
      kind: Target
      metadata: {name: edge}
      spec: {renderRegistryRef: {name: local}}
      ---
      apiVersion: solar.opendefense.cloud/v1alpha1
      kind: RegistryBinding
      metadata: {name: edge}
      spec: {registryRef: {name: local}, targetRef: {name: edge}}
      ---
      apiVersion: solar.opendefense.cloud/v1alpha1
      kind: Release
      metadata: {name: shop}
      spec: {componentVersionRef: {name: example-com-shop-1-0-0-a7114de4}}
      ---
      apiVersion: solar.opendefense.cloud/v1alpha1
      kind: ReleaseBinding
      metadata: {name: shop}
      spec: {releaseRef: {name: shop}, targetRef: {name: edge}}
      ---
      apiVersion: finops.stakater.com/v1alpha1
      kind: Offering
      metadata: {name: shop}
      spec: {pricing: {subscriptionFee: {tickAlignment: ActivatedAt, period: 1h, priceMicros: 1000}}}
      ---
      apiVersion: finops.stakater.com/v1alpha1
      kind: Subscription
      metadata: {name: shop, annotations: {finops.stakater.com/target-gate: ready}}
      spec:
        offeringRef: {name: shop, namespace: $NAMESPACE}
        lifecycle:
          onParentDeactivate: Deactivate
          targetRef: {apiVersion: solar.opendefense.cloud/v1alpha1, kind: Release, name: shop, namespace: $NAMESPACE}
      END
