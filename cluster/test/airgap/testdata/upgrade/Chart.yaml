apiVersion: v2
name: gateway
version: 1.1.0
appVersion: "1.1"
dependencies:
  - {name: cache, version: 1.0.0}
