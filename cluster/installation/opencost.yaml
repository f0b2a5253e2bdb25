# Placeholder for OpenCost's Deployment, which the controller restarts when prices
# change. Its pod never runs; the replay server handles the queries.
apiVersion: v1
kind: Namespace
metadata:
  name: opencost
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: opencost
  namespace: opencost
spec:
  selector:
    matchLabels: {app: opencost}
  template:
    metadata:
      labels: {app: opencost}
    spec:
      volumes:
        - name: pricing
          configMap: {name: finops-operator-custom-pricing-configs, optional: true}
      containers:
        - name: opencost
          volumeMounts:
            - {name: pricing, mountPath: /var/configs}
          image: opencost:recorded
