apiVersion: v1
kind: Service
metadata:
  name: solar-catalog-discovery
  namespace: solar-system
spec:
  selector:
    app.kubernetes.io/name: solar-catalog
  ports:
    - name: http
      port: 80
      targetPort: 8082
