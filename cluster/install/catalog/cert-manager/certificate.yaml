apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: solar-catalog-selfsigned-issuer
  namespace: solar-system
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: solar-catalog-serving-cert
  namespace: solar-system
spec:
  secretName: solar-catalog-webhook-cert
  issuerRef:
    kind: Issuer
    name: solar-catalog-selfsigned-issuer
  dnsNames:
    - solar-catalog-webhook.solar-system.svc
    - solar-catalog-webhook.solar-system.svc.cluster.local
