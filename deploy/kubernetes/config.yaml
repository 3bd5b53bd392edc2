# The settings of all pods. Change `datacenter` and `wan-address` before the first start.
apiVersion: v1
kind: ConfigMap
metadata:
  name: konsul
  namespace: konsul-system
data:
  datacenter: us-east
  # Other datacenters reach the load balancer of the gateways at this address.
  wan-address: mesh-gateway.us-east.example.com:8443
  server.hcl: |
    server           = true
    bootstrap_expect = 3
    data_dir         = "/consul/data"
    security_file    = "/consul/security/konsul-server-security.json"
    retry_join       = ["konsul-server"]
    client_addr      = "0.0.0.0"
    # The WAN pool needs UDP between pods. Network areas through the gateways replace it.
    ports { serf_wan = -1 }
    # The names under which pods reach the HTTP API. Add yours if the cluster's domain differs.
    http_config {
      allowed_hosts = ["*.konsul-server", "*.konsul-system", "*.konsul-system.svc", "*.konsul-system.svc.cluster.local"]
    }
    ui_config { enabled = true }
    auto_reload_config = true
  client.hcl: |
    data_dir      = "/consul/data"
    security_file = "/consul/security/konsul-client-security.json"
    retry_join    = ["konsul-server"]
    http_config {
      allowed_hosts = ["konsul.konsul-system", "konsul.konsul-system.svc", "konsul.konsul-system.svc.cluster.local"]
    }
    auto_reload_config = true
