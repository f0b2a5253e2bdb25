apiVersion: solar.opendefense.cloud/v1alpha1
kind: Registry
metadata:
  name: site
spec:
  hostname: registry.example.com
  subPath: components
  # For a test registry. A real one needs TLS, solarSecretRef and a longer interval.
  plainHTTP: true
  scanInterval: 2s
