# Adds two nodes to the cluster of docker-compose.yml:
#
#   docker compose -f docker/docker-compose.yml -f docker/docker-compose.more.yml up -d
#
# The new nodes ask the node at RAFTLY_JOIN to add them to the cluster; any member will do. RAFTLY_GRPC_ADDR contains the
# host name, because the other nodes use this address to reach the new node.
x-node: &node
  image: raftly:${RAFTLY_VERSION:-latest}
  pull_policy: never
  restart: unless-stopped
  stop_grace_period: 10s
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-settings: &settings
  RAFTLY_JOIN: ${RAFTLY_JOIN:-http://node1:8001}
  RAFTLY_ALLOWED_HOSTS: ${RAFTLY_ALLOWED_HOSTS:-none.invalid}

services:
  node4:
    <<: *node
    environment:
      <<: *settings
      RAFTLY_ID: node4
      RAFTLY_GRPC_ADDR: node4:7001
      RAFTLY_HTTP_ADDR: ":8004"
      RAFTLY_HTTP_PEERS: node4=node4:8004
    ports: ["${RAFTLY_BIND:-127.0.0.1}:8004:8004"]
    volumes: ["node4-data:/data"]

  node5:
    <<: *node
    environment:
      <<: *settings
      RAFTLY_ID: node5
      RAFTLY_GRPC_ADDR: node5:7001
      RAFTLY_HTTP_ADDR: ":8005"
      RAFTLY_HTTP_PEERS: node5=node5:8005
    ports: ["${RAFTLY_BIND:-127.0.0.1}:8005:8005"]
    volumes: ["node5-data:/data"]

volumes:
  node4-data:
  node5-data:
