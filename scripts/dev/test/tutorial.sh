#!/usr/bin/env bash
# Follows the tutorial, as readme.sh does the README's tour.
exec "$(dirname "${BASH_SOURCE[0]}")/readme.sh" docs/tutorial.md
