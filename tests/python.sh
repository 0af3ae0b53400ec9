#!/bin/bash
# Runs a Python test program against the release build: python.sh FILE [ARGUMENT...]
PYTHONPATH=$(dirname "$0")/server/client/python PYTHONDONTWRITEBYTECODE=1 exec python3 "$@"
