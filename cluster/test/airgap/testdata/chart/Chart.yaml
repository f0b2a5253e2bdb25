apiVersion: v2
name: gateway
version: 1.0.0
appVersion: "1.0"
dependencies:
  - {name: cache, version: 1.0.0}
