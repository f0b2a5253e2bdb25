apiVersion: example.org/v1
kind: Workspace
metadata: {name: research}
spec: {}
