# Three workers in containers. Set CLUSTER_SECRET and WEBHOOK, and run `docker compose up --wait`.
# They are three services, since the replicas of one service would share a volume.
x-worker: &worker
  build: .
  restart: unless-stopped
  # `close` gives a running job 30 s, and may take 45 s more.
  stop_grace_period: 90s
  environment:
    CLUSTER_NAME: ${CLUSTER_NAME:-jobs}
    PEERS: a,b,c
    CLUSTER_SECRET: ${CLUSTER_SECRET:?}
    OLD_CLUSTER_SECRET: ${OLD_CLUSTER_SECRET:-}
    WEBHOOK: ${WEBHOOK:?}
  healthcheck:
    test:
      [
        CMD,
        node,
        -e,
        "fetch('http://127.0.0.1:8080/ready').then(({ ok }) => process.exit(ok ? 0 : 1))",
      ]
    interval: 5s
    start_period: 60s

services:
  a: { <<: *worker, volumes: ["a:/data"], ports: ["127.0.0.1:9001:8080"] }
  b: { <<: *worker, volumes: ["b:/data"], ports: ["127.0.0.1:9002:8080"] }
  c: { <<: *worker, volumes: ["c:/data"], ports: ["127.0.0.1:9003:8080"] }

volumes: { a: {}, b: {}, c: {} }
