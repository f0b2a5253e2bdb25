apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  selector:
    matchLabels: {app: shop}
  template:
    metadata:
      labels: {app: shop}
    spec:
      initContainers:
        - name: old-database
          image: upstream.example/acme/db:16
          args: [exit]
      containers:
        - name: database
          image: upstream.example/acme/db:17
          args: [serve]
