apiVersion: v1
kind: Service
metadata:
  name: solar-catalog-webhook
  namespace: solar-system
spec:
  selector:
    app.kubernetes.io/name: solar-catalog
  ports:
    - name: webhooks
      port: 443
      targetPort: webhooks
---
apiVersion: v1
kind: Service
metadata:
  name: solar-catalog-metrics
  namespace: solar-system
  labels:
    app.kubernetes.io/name: solar-catalog
spec:
  selector:
    app.kubernetes.io/name: solar-catalog
  ports:
    - name: https
      port: 8443
      targetPort: metrics
