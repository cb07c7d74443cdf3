#!/usr/bin/env bash
# Runs the tutorial's commands with readme.sh, and checks their output.
exec "$(dirname "${BASH_SOURCE[0]}")/readme.sh" docs/tutorial.md
