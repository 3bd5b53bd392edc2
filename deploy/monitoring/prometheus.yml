# Scrapes Konsul and evaluates its alerts. Replace the addresses with yours.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

# The alerts rely on the names of these jobs.
scrape_configs:
  - job_name: konsul
    metrics_path: /v1/agent/metrics/prometheus
    # With access control, send a token that has agent:read on all agents:
    # authorization:
    #   credentials_file: /etc/prometheus/konsul-token
    # For HTTPS on port 8501 of the servers of dc1:
    # scheme: https
    # tls_config:
    #   ca_file: /etc/prometheus/konsul-ca.pem
    #   server_name: server.dc1.consul
    static_configs:
      - targets: ["127.0.0.1:8500"]

  # The addresses given to `konsul gateway -metrics`.
  - job_name: konsul-gateway
    static_configs:
      - targets: []

  # The addresses given to `konsul connect proxy -metrics`.
  - job_name: konsul-proxy
    static_configs:
      - targets: []
