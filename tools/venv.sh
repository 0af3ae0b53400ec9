#!/bin/bash
# Installs pinned Python packages into a virtual environment: venv.sh FOLDER REQUIREMENTS
#
# Does nothing if the folder already has the packages of this requirements file.
set -euo pipefail
venv=$1 requirements=$2

! cmp -s "$requirements" "$venv/requirements.txt" || exit 0
"$(dirname "$0")/deps.sh" python
echo "Installing $requirements into $venv"
python3 -m venv --clear "$venv"
"$venv/bin/python" -m pip install --quiet --disable-pip-version-check --no-compile --requirement "$requirements"
cp "$requirements" "$venv/requirements.txt"
