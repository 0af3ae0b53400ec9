#!/bin/bash
# Checks the files of this folder: their syntax, the tests of the alerting rules, and the Kubernetes pod script with
# local processes instead of pods. Skips and reports checks whose tool is missing. docker/check-queries.py checks the
# Prometheus queries against real nodes.
set -uo pipefail
bin=$(realpath -m "${RAFTLY_BIN:-$(dirname "$0")/../build/release/bin}")
cd "$(dirname "$0")" || exit

passed=0 failed=0 skipped=0
check() {
  local what=$1 tool=$2 output
  shift 2
  if ! command -v "$tool" >/dev/null; then
    echo "skipped $what: $tool is missing"
    skipped=$((skipped + 1))
  elif output=$("$@" 2>&1); then
    echo "ok      $what"
    passed=$((passed + 1))
  else
    printf 'FAILED  %s\n%s\n' "$what" "$output"
    failed=$((failed + 1))
  fi
}

compose=(docker compose)
docker compose version >/dev/null 2>&1 || compose=(docker-compose)
compose_config() { "${compose[@]}" "$@" config -q; }

check 'Prometheus configuration' promtool promtool check config prometheus/prometheus.yml
check 'Prometheus configuration with TLS' promtool promtool check config --syntax-only prometheus/prometheus.secure.yml
check 'alerting rules'           promtool promtool check rules prometheus/rules.yml
check 'tests of the alerting rules' promtool promtool test rules prometheus/rules_test.yml
check 'Grafana dashboard'        python3 python3 -m json.tool grafana/dashboards/raftly.json /dev/null
check 'compose file'             "${compose[0]}" compose_config
check 'compose files with TLS'   "${compose[0]}" compose_config -f docker-compose.yml -f docker-compose.secure.yml
check 'compose files with five nodes' "${compose[0]}" compose_config -f docker-compose.yml -f docker-compose.more.yml
check 'Kubernetes manifests with TLS'        kubectl kubectl kustomize --load-restrictor=LoadRestrictionsNone kubernetes/secure -o /dev/null
check 'Kubernetes manifests for one machine' kubectl kubectl kustomize --load-restrictor=LoadRestrictionsNone kubernetes/one-machine -o /dev/null
check 'Kubernetes manifests' python3 python3 -c '
import sys
try:
    import yaml
except ImportError:
    sys.exit("the Python package yaml is missing (python3-yaml)")
for name in sys.argv[1:]:
    for document in yaml.safe_load_all(open(name)):
        assert document["kind"] and document["metadata"]["name"], name
' kubernetes/raftly.yaml kubernetes/sim-job.yaml kubernetes/secure/certificates.yaml kubernetes/secure/nodes.yaml

# Test kubernetes/pod.sh with local processes instead of pods. These checks are skipped if raftly-server is not built.
export PATH=$PATH:$bin
check 'pod script' raftly-server kubernetes/scale_test.sh "$bin"
check 'pod script with TLS and tokens' raftly-server env TLS=1 kubernetes/scale_test.sh "$bin"

echo "$passed passed, $failed failed, $skipped skipped"
((failed == 0))
