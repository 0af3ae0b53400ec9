#!/bin/bash
# Builds and tests the dashboard.
#
#   web.sh build          builds web/dist from web/src; web/dist is committed
#   web.sh check          checks types, format, fast unit tests, and that web/dist is up to date
#   web.sh install        installs the packages of package-lock.json; the other commands do this themselves
#   web.sh format         formats the sources
#   web.sh test           installs Node and Chromium, builds the server, and runs unit and e2e
#   web.sh unit           component and reducer tests (Vitest)
#   web.sh e2e            tests the page in Chromium with real clusters of build/release/bin/raftly-server
#   web.sh layout         checks the pictures of all lessons, lectures and incidents in four window sizes; e2e checks some
#   web.sh engine         used by `engine.sh test`: tests the lab's engine, the static site and saved pages
#   web.sh site           writes the lab and the documentation to build/site; SITE_URL is its public address,
#                         and REPOSITORY_URL that of the source code
#   web.sh screenshots [PATTERN]
#                         builds the server, and creates the pictures in docs/, or those whose description matches
#
# The tests write JUnit reports to web/reports/unit.xml and web/reports/e2e.xml, and finally print "N passed, N failed".
# Without Chromium, e2e and screenshots are skipped with a message. Requires Node 18 or later.
set -euo pipefail
cd "$(dirname "$0")/../web"

needs_node() {
  if ! command -v node >/dev/null || ! command -v npm >/dev/null; then
    echo 'web.sh: node and npm are required: apt-get install -y --no-remove --no-install-recommends nodejs npm' >&2
    exit 1
  fi
  # npm ci is slow, so run it only if the lock file has changed since the last installation.
  if [[ ! -e node_modules/.package-lock.json || package-lock.json -nt node_modules/.package-lock.json ]]; then
    npm ci --no-audit --no-fund --loglevel=error
  fi
}

find_chromium() {
  for name in chromium chromium-browser google-chrome; do
    if chromium=$(command -v "$name"); then
      export RAFTLY_CHROMIUM=$chromium
      break
    fi
  done
  [[ -n ${RAFTLY_CHROMIUM:-} ]]
}

# Ends the script successfully if Chromium is not installed, because the dashboard's browser tests are optional.
needs_browser() {
  if ! find_chromium; then
    echo "web.sh $1: skipped, Chromium is not installed (apt-get install -y --no-remove --no-install-recommends chromium)"
    exit 0
  fi
  if [[ ! -x ${RAFTLY_SERVER:-../build/release/bin/raftly-server} ]]; then
    echo "web.sh $1: build/release/bin/raftly-server is missing: run make build" >&2
    exit 1
  fi
}

build_programs() { ../tools/build.sh release "${JOBS:-$(nproc)}" raftly-server raftly-lab; }

failed=0
unit_tests() { run_vitest unit; }
e2e_tests() { run_vitest e2e --config e2e/vitest.config.ts; }

# run_vitest NAME [ARGS...]: runs Vitest and writes the JUnit report reports/NAME.xml, which scripts/summary.mjs reads.
run_vitest() {
  local report=reports/$1.xml
  shift
  rm -f "$report"
  npx --no-install vitest run --reporter=default --reporter=junit --outputFile.junit="$PWD/$report" "$@" || failed=1
}

case ${1:-} in
  build)
    needs_node
    npm run --silent build
    ;;
  check)
    needs_node
    fresh_dist=$(mktemp -d)
    trap 'rm -rf "$fresh_dist"' EXIT
    npm run --silent types
    npx --no-install tsc --noEmit
    npx --no-install tsc --noEmit -p e2e
    npx --no-install prettier --log-level warn --check . || { echo 'web.sh check: run tools/web.sh format' >&2; exit 1; }
    npx --no-install vite build --logLevel warn --outDir "$fresh_dist" --emptyOutDir
    npx --no-install vite build --mode lab --logLevel warn --outDir "$fresh_dist"
    if ! diff -rq dist "$fresh_dist"; then
      echo 'web.sh check: web/dist is not up to date with web/src; run tools/web.sh build and commit the result' >&2
      exit 1
    fi
    echo 'web/dist is up to date'
    ;;
  install) needs_node ;;
  format)
    needs_node
    npx --no-install prettier --log-level warn --write .
    ;;
  test)
    ../tools/deps.sh web
    build_programs
    echo "Running the dashboard's tests, first without a browser, then in Chromium with real clusters. Time on two idle cores: 15 to 30 minutes."
    needs_browser test
    needs_node
    unit_tests
    e2e_tests
    node scripts/summary.mjs reports/unit.xml reports/e2e.xml && exit $failed
    ;;
  unit)
    needs_node
    unit_tests
    node scripts/summary.mjs reports/unit.xml && exit $failed
    ;;
  e2e)
    needs_browser e2e
    needs_node
    e2e_tests
    node scripts/summary.mjs reports/e2e.xml && exit $failed
    ;;
  layout)
    needs_browser layout
    needs_node
    RAFTLY_EXHAUSTIVE=1 npx --no-install vitest run --config e2e/vitest.config.ts lab_layout
    ;;
  engine | site)
    ../tools/deps.sh web
    find_chromium || { echo "web.sh $1: Chromium is required (apt-get install chromium)" >&2; exit 1; }
    needs_node
    [[ $1 == site ]] || export REPOSITORY_URL=https://example.org/raftly
    ../tools/docs.sh
    node site/build.mjs
    [[ $1 == engine ]] || exit 0
    run_vitest engine --config e2e/engine/vitest.config.ts
    node scripts/summary.mjs reports/engine.xml && exit $failed
    ;;
  screenshots)
    ../tools/deps.sh web pictures
    for font in Inter 'JetBrains Mono'; do
      fc-list --quiet "$font" || { echo "web.sh screenshots: install the font $font" >&2; exit 1; }
    done
    export FONTCONFIG_FILE=$PWD/e2e/fonts.conf
    build_programs
    needs_browser screenshots
    needs_node
    npx --no-install vitest run --config e2e/screenshots.config.ts ${2:+--testNamePattern "$2"}
    [[ -n ${2:-} ]] || xvfb-run --auto-servernum --server-args '-screen 0 1920x2000x24' ../tools/terminals_picture.sh
    ;;
  *)
    echo 'usage: web.sh build|check|install|format|test|unit|e2e|layout|engine|site|screenshots' >&2
    exit 2
    ;;
esac
