#!/bin/bash
# Formats all C++ files. `tools/web.sh format` formats the dashboard and the lab's page.
set -euo pipefail
cd "$(dirname "$0")/.."

tools/deps.sh format
git ls-files --cached --others --exclude-standard '*.h' '*.cc' | xargs -r clang-format-14 -i
