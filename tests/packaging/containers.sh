#!/bin/bash
# Builds docker/Dockerfile with Podman, and tests the nodes and Prometheus of the Compose files. Needs root.
#
# The images stay in build/containers, so that a second run compiles only if the sources have changed. The containers
# run in a network namespace of their own, so they cannot disturb other programs or containers on this machine.
# If no registry is reachable, the script creates the images of Debian and Prometheus from Debian's packages.
# The variable JOBS limits the number of parallel compilers.
set -euo pipefail
cd "$(dirname "$0")/../.."

work=$PWD/build/containers
base=docker.io/library/debian:12-slim
image=docker.io/library/raftly:latest
services=(node1 node2 node3 prometheus)

fail() { echo "FAILED: $*" >&2; exit 1; }

# Gives Podman its own storage and settings. These settings also work without systemd, as in a container of a CI job.
configure_podman() {
  mkdir -p "$work"
  export CONTAINERS_CONF=$work/containers.conf CONTAINERS_STORAGE_CONF=$work/storage.conf
  # The paths of sockets must be short, so they cannot be inside the repository.
  run=/run/raftly-containers-$(cksum <<<"$work" | cut -d ' ' -f 1)
  mkdir -p "$run"
  cat >"$CONTAINERS_CONF" <<END
[containers]
default_ulimits = []
log_driver = "k8s-file"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
tmp_dir = "$run/libpod"
lock_type = "file"
[network]
network_backend = "netavark"
network_config_dir = "$work/networks"
END
  cat >"$CONTAINERS_STORAGE_CONF" <<END
[storage]
driver = "overlay"
graphroot = "$work/storage"
runroot = "$run/storage"
[storage.options.overlay]
skip_mount_home = "true"  # a remaining mount would make "make clean" fail
END
}

# Succeeds if the image exists or can be pulled.
pull() { podman image exists "$1" || timeout 300 podman pull --quiet "$1" 2>"$work/pull.log"; }

build() { podman build --network host --format docker "$@"; }

create_debian_image() {
  local mirror
  echo "Cannot pull $base. Creating it with debootstrap."
  apt-get -qq update
  # shellcheck disable=SC2016  # apt expands $(REPO_URI)
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Codename: bookworm' 'Label: Debian' | sed -n 1p)
  rm -rf --one-file-system "$work/debian"
  debootstrap --variant=minbase bookworm "$work/debian" ${mirror:+"$mirror"} >"$work/debootstrap.log" 2>&1 ||
    fail "debootstrap: $(tail "$work/debootstrap.log")"
  # The image reaches the mirror with this machine's settings for apt, such as a proxy.
  apt-config dump Acquire >"$work/debian/etc/apt/apt.conf.d/90host"
  tar -C "$work/debian" -c . | podman import --quiet - "$base"
  rm -rf --one-file-system "$work/debian"
}

# Like the official image, this image runs as "nobody" and stores its data in /prometheus.
create_prometheus_image() {
  echo "Cannot pull $1. Creating it from Debian's package."
  mkdir -p "$work/prometheus"
  cat >"$work/prometheus/Dockerfile" <<END
FROM $base
RUN apt-get -q update && DEBIAN_FRONTEND=noninteractive apt-get -q install -y --no-install-recommends prometheus \\
 && install -d -o nobody /prometheus
USER nobody
WORKDIR /prometheus
ENTRYPOINT ["prometheus"]
END
  build --quiet --tag "$1" "$work/prometheus"
}

build_images() {
  local prometheus
  prometheus=docker.io/$(sed -n 's/^ *image: \(prom\/.*\)/\1/p' docker/docker-compose.yml)
  pull "$base" || create_debian_image
  pull "$prometheus" || create_prometheus_image "$prometheus"
  build --file docker/Dockerfile --build-arg BASE=debian:12-slim --build-arg "JOBS=${JOBS:-}" --tag "$image" .
}

# Builds an image from a folder that contains only secrets, one source file and the project's .dockerignore.
check_build_context() {
  local context=$work/context file copied
  rm -rf "$context"
  for file in docker/tls/tokens.json docker/.env data/node1/wal ca.key my/tls/node1.key my/all.token raft/node.cc; do
    install -D /dev/null "$context/$file"
  done
  cp .dockerignore "$context"
  printf 'FROM %s\nCOPY . /src\n' "$base" >"$work/context.Dockerfile"
  build --quiet --file "$work/context.Dockerfile" --tag context "$context" >/dev/null
  copied=$(podman run --rm --network none context find /src -type f ! -name .dockerignore)
  [[ $copied == /src/raft/node.cc ]] || fail "the build context contains: $copied"
  echo 'ok: the build context contains no secrets'
}

compose() {
  if docker compose version &>/dev/null; then docker compose "$@"; else docker-compose "$@"; fi
}
compose_in_docker_folder() { compose -f docker/docker-compose.yml "$@"; }

# Repeats a command until it succeeds: await DESCRIPTION COMMAND...
await() {
  local deadline=$((SECONDS + 60))
  until "${@:2}" &>"$work/await.log"; do
    ((SECONDS < deadline)) || fail "not within a minute: $1"$'\n'"$(cat "$work/await.log")"
    sleep 0.5
  done
  echo "ok: $1"
}

# Sends a request to the published port of a node: request NODE PATH [CURL-OPTION...]
request() { curl --fail --silent --show-error --noproxy '*' --max-time 5 "http://127.0.0.1:800${1#node}$2" "${@:3}"; }
field() { python3 -c 'import json, sys; print(json.load(sys.stdin)[sys.argv[1]])' "$1"; }
write() { request "$1" "/keys/$2" -X PUT -d "{\"value\":\"$3\"}"; }
has_value() { [[ $(request "$1" "/keys/$2" | field value) == "$3" ]]; }
find_leader() { leader=$(request node1 /status | field leader_id) && [[ -n $leader ]]; }

# Succeeds if the query has a result.
prometheus_finds() {
  curl --fail --silent --noproxy '*' --max-time 5 http://127.0.0.1:9090/api/v1/query --data-urlencode "query=$1" |
    grep '"value"'
}

clean_up() {
  local status=$?
  ((status == 0)) || compose_in_docker_folder logs --tail 20 >&2 || true
  remove_containers || true
  kill "$service"
}

remove_containers() {
  # Without systemd, Podman logs an error for the timer of each health check.
  podman rm --all --force --time 0 &>"$work/remove.log" || { cat "$work/remove.log" >&2; return 1; }
  podman volume rm --all >/dev/null
  podman network prune --force >/dev/null
}

test_cluster() {
  local first=compose leader survivor node container
  ip link set lo up
  remove_containers  # of an interrupted run
  podman system service --time 0 "unix://$run/api.sock" &>"$work/service.log" &
  service=$!
  trap clean_up EXIT
  # Podman's API offers only the classic builder.
  export DOCKER_HOST=unix://$run/api.sock DOCKER_BUILDKIT=0 COMPOSE_DOCKER_CLI_BUILD=0 COMPOSE_BAKE=false
  await "Podman's API responds" curl --fail --silent --unix-socket "$run/api.sock" http://podman/_ping

  case $(compose version --short) in
    1.* | 2.?.* | 2.1?.*)
      echo 'skipped: compose.yaml, which needs Compose 2.20 or later'
      first=compose_in_docker_folder ;;
  esac

  # As in a fresh clone, no image has the name, so Compose must build it. All layers come from the cache.
  podman untag "$image"
  "$first" up --detach "${services[@]}"
  await 'node1 accepts a write' write node1 before one
  await 'Prometheus scrapes three nodes' prometheus_finds 'count(raftly_state) == 3 and sum(up{job="raftly"}) == 3'
  for container in $(compose_in_docker_folder ps --quiet node1 node2 node3); do
    podman healthcheck run "$container" || fail "the health check of container $container"
  done

  await 'node1 knows the leader' find_leader
  [[ $leader == node1 ]] && survivor=node2 || survivor=node1
  "$first" kill "$leader"
  await "$survivor accepts a write after the leader, $leader, was killed" write "$survivor" after two
  await "Prometheus notices that $leader is down" prometheus_finds "up{node=\"$leader\"} == 0"

  # The second start uses the other file. It finds the data only if both files name the same volumes.
  "$first" down
  [[ -z $(podman ps --all --quiet) ]] || fail '"down" has left containers behind'
  RAFTLY_CLUSTER_STATE=existing compose_in_docker_folder up --detach "${services[@]}"
  for node in node1 node2 node3; do
    await "$node returns the first write" has_value "$node" before one
    await "$node returns the second write" has_value "$node" after two
  done
  await 'Prometheus scrapes three nodes again' prometheus_finds 'sum(up{job="raftly"}) == 3'

  RAFTLY_CLUSTER_STATE=existing compose_in_docker_folder -f docker/docker-compose.more.yml up --detach node4 node5
  for node in node4 node5; do
    await "$node has joined, and returns the second write" has_value "$node" after two
  done
  echo 'The containers work.'
}

((EUID == 0)) || fail 'this test needs root, for Podman and debootstrap'
if [[ ${1:-} == --in-namespace ]]; then
  configure_podman
  check_build_context
  test_cluster
else
  tools/deps.sh containers
  configure_podman
  build_images
  unshare --net tests/packaging/containers.sh --in-namespace
fi
