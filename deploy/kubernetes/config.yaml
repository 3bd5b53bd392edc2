# Rendered from deploy/helm/konsul by `node tools/render-manifests.mjs`.
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: konsul-agent
  namespace: konsul-system
  labels:
    app.kubernetes.io/name: konsul
    app.kubernetes.io/instance: konsul
---
# The settings of all pods.
apiVersion: v1
kind: ConfigMap
metadata:
  name: konsul
  namespace: konsul-system
  labels:
    app.kubernetes.io/name: konsul
    app.kubernetes.io/instance: konsul
  annotations:
    # A new install compares its values with these settings, since the volumes outlast an uninstall.
    helm.sh/resource-policy: keep
data:
  # Choose this name before the first start.
  datacenter: "us-east"
  # Other datacenters reach the load balancer of the gateways at this address.
  wan-address: "mesh-gateway.us-east.example.com:8443"
  server.hcl: |
    server           = true
    bootstrap_expect = 3
    client_addr      = "0.0.0.0"
    # The WAN pool needs UDP between pods. Network areas replace it.
    ports { serf_wan = -1 }
    ui_config { enabled = true }

    data_dir           = "/consul/data"
    security_file      = "/consul/security/konsul-server-security.json"
    domain             = "consul"
    auto_reload_config = true
    retry_join         = ["konsul-server"]
    retry_interval     = "5s"
    # The names under which pods reach the HTTP API without TLS and without a token.
    http_config {
      allowed_hosts = [
        "*.konsul-server",
        "*.konsul-system",
        "*.konsul-system.svc",
        "*.konsul-system.svc.cluster.local",
      ]
    }
  areas.hcl: |
    # The network areas with other datacenters.
  client.hcl: |
    data_dir           = "/consul/data"
    security_file      = "/consul/security/konsul-client-security.json"
    domain             = "consul"
    auto_reload_config = true
    retry_join         = ["konsul-server"]
    retry_interval     = "5s"
    # The names under which pods reach the HTTP API without TLS and without a token.
    http_config {
      allowed_hosts = [
        "*.konsul-server",
        "*.konsul-system",
        "*.konsul-system.svc",
        "*.konsul-system.svc.cluster.local",
      ]
    }
