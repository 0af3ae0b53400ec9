# Three Raftly nodes, Prometheus and Grafana: docker compose up
#
# docker/docker-compose.yml defines the services and lists their addresses. The settings are in docker/.env.
# `include` needs Compose 2.20 or later. With an older version, run `make docker-up`.
name: raftly
include:
  - docker/docker-compose.yml
