# Three Raftly nodes, Prometheus and Grafana: docker compose -f docker/docker-compose.yml up
# `docker compose up` in the root folder does the same, because compose.yaml includes this file.
#
#   http://localhost:8001   Raftly's dashboard; 8002 and 8003 are the other nodes
#   http://localhost:9090   Prometheus
#   http://localhost:3000   Grafana, user admin, password admin
#
# These nodes do not require authentication, so their ports are reachable from this machine only. RAFTLY_BIND=0.0.0.0
# makes them reachable from other machines. If clients use host names, list these names, for example
# RAFTLY_ALLOWED_HOSTS=this.machine,raftly.example.com (IP addresses are always allowed).
# docs/operations/containers.md explains how to add nodes, and how to replace a node whose volume was lost.
x-node: &node
  image: raftly:${RAFTLY_VERSION:-latest}
  # No registry has this image. Without this line, Compose would try to pull it before node1 has built it.
  pull_policy: never
  restart: unless-stopped
  stop_grace_period: 10s
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-settings: &settings
  RAFTLY_HTTP_PEERS: node1=node1:8001,node2=node2:8002,node3=node3:8003
  RAFTLY_INITIAL_CLUSTER_STATE: ${RAFTLY_CLUSTER_STATE:-auto}
  # The server rejects an empty list, so the default is a name that no host can have.
  RAFTLY_ALLOWED_HOSTS: ${RAFTLY_ALLOWED_HOSTS:-none.invalid}

# Prometheus and Grafana read files of the checkout. After a clone with a umask of 077, only their owner and root can do
# that. So these two run as root, but keep only the capability to access the files of other users.
x-monitoring: &monitoring
  restart: unless-stopped
  user: root
  cap_drop: [ALL]
  cap_add: [DAC_OVERRIDE]
  security_opt: ["no-new-privileges:true"]

# Each node listens on the HTTP port that it publishes, so that the address in its log is also right on this machine.
services:
  node1:
    <<: *node
    # Only node1 builds the image, because parallel builds of one image name can collide. Compose builds all images
    # before it creates any container, so the other nodes need no `depends_on`.
    build:
      context: ..
      dockerfile: docker/Dockerfile
      args:
        BASE: ${RAFTLY_BASE:-debian:12-slim}
        JOBS: ${JOBS:-}
    environment:
      <<: *settings
      RAFTLY_ID: node1
      RAFTLY_PEERS: node2=node2:7001,node3=node3:7001
    ports: ["${RAFTLY_BIND:-127.0.0.1}:7001:7001", "${RAFTLY_BIND:-127.0.0.1}:8001:8001"]
    volumes: ["node1-data:/data"]

  node2:
    <<: *node
    environment:
      <<: *settings
      RAFTLY_ID: node2
      RAFTLY_HTTP_ADDR: ":8002"
      RAFTLY_PEERS: node1=node1:7001,node3=node3:7001
    ports: ["${RAFTLY_BIND:-127.0.0.1}:7002:7001", "${RAFTLY_BIND:-127.0.0.1}:8002:8002"]
    volumes: ["node2-data:/data"]

  node3:
    <<: *node
    environment:
      <<: *settings
      RAFTLY_ID: node3
      RAFTLY_HTTP_ADDR: ":8003"
      RAFTLY_PEERS: node1=node1:7001,node2=node2:7001
    ports: ["${RAFTLY_BIND:-127.0.0.1}:7003:7001", "${RAFTLY_BIND:-127.0.0.1}:8003:8003"]
    volumes: ["node3-data:/data"]

  prometheus:
    <<: *monitoring
    image: prom/prometheus:v3.13.4
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
    ports: ["${RAFTLY_BIND:-127.0.0.1}:9090:9090"]
    volumes:
      - ./prometheus/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./prometheus/rules.yml:/etc/prometheus/rules.yml:ro
      - prometheus-data:/prometheus

  grafana:
    <<: *monitoring
    image: grafana/grafana:12.4.11
    environment:
      GF_SECURITY_ADMIN_USER: admin
      # Grafana stores the password at its first start, and ignores this variable afterwards.
      GF_SECURITY_ADMIN_PASSWORD: ${GRAFANA_PASSWORD:-admin}
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_ANALYTICS_CHECK_FOR_PLUGIN_UPDATES: "false"
      GF_PLUGINS_PREINSTALL_DISABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/raftly.json
    ports: ["${RAFTLY_BIND:-127.0.0.1}:3000:3000"]
    volumes:
      - ./grafana/provisioning/dashboards:/etc/grafana/provisioning/dashboards:ro
      - ./grafana/provisioning/datasources:/etc/grafana/provisioning/datasources:ro
      - ./grafana/dashboards:/etc/grafana/dashboards:ro
      - grafana-data:/var/lib/grafana
    depends_on: [prometheus]

volumes:
  node1-data:
  node2-data:
  node3-data:
  prometheus-data:
  grafana-data:
