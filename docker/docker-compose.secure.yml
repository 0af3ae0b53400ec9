# Adds TLS and access tokens to the three nodes of docker-compose.yml:
#
#   tools/certificates.sh docker/tls bin/raftly-server node1 node2 node3    creates certificates and tokens
#   sudo chgrp -R 10001 docker/tls && chmod -R g+rX docker/tls              the nodes run in this group
#   docker compose -f docker/docker-compose.yml -f docker/docker-compose.secure.yml up
#
#   curl --cacert docker/tls/ca.crt -H "Authorization: Bearer $(cat docker/tls/read.token)" https://localhost:8001/status
#
# To use your own certificates, set RAFTLY_TLS to a folder with the same file names (see docs/operations/containers.md).
x-secure: &secure
  healthcheck:
    test: [CMD-SHELL, "raftly-server -health-check https://localhost$$RAFTLY_HTTP_ADDR/healthz -tls-ca /tls/ca.crt"]
    interval: 5s
    timeout: 3s
    start_period: 30s
    retries: 3

x-settings: &settings
  RAFTLY_TLS_CA: /tls/ca.crt
  RAFTLY_TOKENS: /tls/tokens.json

services:
  node1:
    <<: *secure
    environment:
      <<: *settings
      RAFTLY_TLS_CERT: /tls/node1.crt
      RAFTLY_TLS_KEY: /tls/node1.key
      RAFTLY_HTTP_TLS_CERT: /tls/node1.crt
      RAFTLY_HTTP_TLS_KEY: /tls/node1.key
    volumes: ["node1-data:/data", "${RAFTLY_TLS:-./tls}:/tls:ro"]

  node2:
    <<: *secure
    environment:
      <<: *settings
      RAFTLY_TLS_CERT: /tls/node2.crt
      RAFTLY_TLS_KEY: /tls/node2.key
      RAFTLY_HTTP_TLS_CERT: /tls/node2.crt
      RAFTLY_HTTP_TLS_KEY: /tls/node2.key
    volumes: ["node2-data:/data", "${RAFTLY_TLS:-./tls}:/tls:ro"]

  node3:
    <<: *secure
    environment:
      <<: *settings
      RAFTLY_TLS_CERT: /tls/node3.crt
      RAFTLY_TLS_KEY: /tls/node3.key
      RAFTLY_HTTP_TLS_CERT: /tls/node3.crt
      RAFTLY_HTTP_TLS_KEY: /tls/node3.key
    volumes: ["node3-data:/data", "${RAFTLY_TLS:-./tls}:/tls:ro"]

  prometheus:
    volumes:
      - ./prometheus/prometheus.secure.yml:/etc/prometheus/prometheus.yml:ro
      - ./prometheus/rules.yml:/etc/prometheus/rules.yml:ro
      - ${RAFTLY_TLS:-./tls}:/tls:ro
      - prometheus-data:/prometheus
