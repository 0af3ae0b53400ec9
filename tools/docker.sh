#!/bin/bash
# Builds the Docker image and runs the Compose cluster: docker.sh build | up | down | logs [service ...]
#
# "up" builds the image if there is none, starts all services and waits until the cluster has a leader. "down" keeps the
# volumes; docs/operations/containers.md explains how to delete them. To use another Debian 12 base image, set
# RAFTLY_BASE=my-registry/debian:12-slim
set -eo pipefail
cd "$(dirname "$0")/.."

usage() { echo 'usage: docker.sh build | up | down | logs [service ...]' >&2; exit 2; }

command -v docker >/dev/null || { echo 'docker is missing; on Debian: apt-get install docker.io docker-compose' >&2; exit 1; }
docker info >/dev/null 2>&1 || { echo 'the Docker daemon does not respond: check that it is running and that you have permission to use it' >&2; exit 1; }

compose() {
  if docker compose version >/dev/null 2>&1; then
    docker compose -f docker/docker-compose.yml "$@"
  elif command -v docker-compose >/dev/null; then
    docker-compose -f docker/docker-compose.yml "$@"
  else
    echo 'Docker Compose is missing; on Debian: apt-get install docker-compose' >&2
    exit 1
  fi
}

build() {
  local version revision
  version=$(sed -n 's/^project(raftly VERSION \([0-9.]*\).*/\1/p' CMakeLists.txt)
  revision=$(git rev-parse HEAD 2>/dev/null || echo unknown)
  docker build -f docker/Dockerfile -t "raftly:$version" -t raftly:latest \
    --build-arg "BASE=${RAFTLY_BASE:-debian:12-slim}" --build-arg "JOBS=${JOBS:-}" \
    --build-arg "VERSION=$version" --build-arg "REVISION=$revision" .
}

# Waits until the cluster has a leader. Uses `raftly-server -health-check`, so that curl is not needed.
await_leader() {
  local i
  for ((i = 0; i < 60; i++)); do
    if compose exec -T node1 raftly-server -health-check http://127.0.0.1:8001/readyz 2>/dev/null; then return 0; fi
    sleep 1
  done
  echo 'the cluster has no leader after a minute; run tools/docker.sh logs to see why' >&2
  return 1
}

up() {
  docker image inspect "raftly:${RAFTLY_VERSION:-latest}" >/dev/null 2>&1 || build
  compose up -d "$@"
  await_leader
  cat <<END

Three nodes and their monitoring are running.

  dashboard    http://localhost:8001    Prometheus   http://localhost:9090
  Grafana      http://localhost:3000    admin / admin

  curl -X PUT localhost:8002/keys/hello -d '{"value":"world"}'
  curl localhost:8003/keys/hello

"tools/docker.sh logs" shows their output. "make docker-down" stops them and keeps their data.
END
}

case ${1:-} in
  build) build ;;
  up) up "${@:2}" ;;
  down) compose down ;;
  logs) compose logs -f --tail=100 "${@:2}" ;;
  *) usage ;;
esac
