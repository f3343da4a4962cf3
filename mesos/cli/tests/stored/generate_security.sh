#!/usr/bin/env bash
# Writes a fixture of a security directory with a released `mesos` binary. Its keys protect nothing.
#   generate_security.sh BINARY ARCHIVE.tar.gz
set -euo pipefail
binary=$(realpath "$1")
archive=$(realpath "$2")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"

options=(--dir security --days 7300)
"$binary" security init --master 127.0.0.1 --agent 127.0.0.1 "${options[@]}"
"$binary" security add-principal operator ann "${options[@]}"
"$binary" security add-principal framework jobs --job-server --host 127.0.0.1 "${options[@]}"
tar -czf "$archive" --owner=0 --group=0 security
