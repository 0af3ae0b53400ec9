#!/bin/bash
# Runs the static checks: formatting, ShellCheck, the linters of new files, clang's thread-safety analysis, clang-tidy,
# the style test and, if Node is installed, the dashboard's checks. Prints details only for failures.
# Usage: lint.sh <jobs>
set -euo pipefail
cd "$(dirname "$0")/.."

git ls-files --cached --others --exclude-standard '*.h' '*.cc' | xargs -r clang-format-14 --dry-run -Werror
echo 'format: ok'
git ls-files --cached --others --exclude-standard '*.sh' '*.bash' .ci/run 'packaging/debian/'{pre,post}{inst,rm} |
  xargs shellcheck --external-sources
echo 'ShellCheck: ok'
JOBS=$1 tools/lint/new_files.py
if command -v npm >/dev/null; then tools/web.sh check; fi
tools/build.sh clang-tidy "$1"
echo 'clang-tidy and thread-safety analysis: ok'
build/clang-tidy/bin/style_test --gtest_brief=1
echo 'style: ok'
