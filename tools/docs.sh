#!/bin/bash
# Builds the documentation as a static site in build/docs. Fails if a link leads to a missing file or heading.
#
# Installs MkDocs into build/docs-venv the first time, and again when docs/site/requirements.txt has changed.
set -euo pipefail
cd "$(dirname "$0")/.."

venv=build/docs-venv
tools/venv.sh $venv docs/site/requirements.txt

# Do not add --quiet. It suppresses the warnings that make this build fail on broken links.
NO_MKDOCS_2_WARNING=1 $venv/bin/python -m mkdocs build --config-file docs/site/mkdocs.yml
echo 'The search needs a web server. To read the site at http://localhost:8080/, run:'
echo '  python3 -m http.server --bind 127.0.0.1 --directory build/docs 8080'
