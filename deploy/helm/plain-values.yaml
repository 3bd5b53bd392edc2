# The values with which `node tools/render-manifests.mjs` writes deploy/kubernetes.
datacenter: us-east
servers:
  plainHttp: true
gateways:
  enabled: true
  wanAddress: mesh-gateway.us-east.example.com:8443
