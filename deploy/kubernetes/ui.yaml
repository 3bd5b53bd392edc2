# Rendered from deploy/helm/konsul by `node tools/render-manifests.mjs`.
---
# The web interface, and with it the HTTP API. Both need a token.
apiVersion: v1
kind: Service
metadata:
  name: konsul-ui
  namespace: konsul-system
  labels:
    app.kubernetes.io/name: konsul
    app.kubernetes.io/instance: konsul
spec:
  type: ClusterIP
  selector: { app: konsul-server }
  ports:
    - { name: https, port: 443, targetPort: https, appProtocol: https }
