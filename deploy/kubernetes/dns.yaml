# Rendered from deploy/helm/konsul by `node tools/render-manifests.mjs`.
---
# DNS from any client agent, so that the cluster's DNS server does not depend on one of them.
apiVersion: v1
kind: Service
metadata:
  name: konsul-dns
  namespace: konsul-system
  labels:
    app.kubernetes.io/name: konsul
    app.kubernetes.io/instance: konsul
spec:
  selector: { app: konsul-client }
  ports:
    - { name: dns-tcp, port: 53, targetPort: 8600 }
    - { name: dns-udp, port: 53, targetPort: 8600, protocol: UDP }
