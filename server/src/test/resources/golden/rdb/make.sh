#!/bin/sh
# Usage: make.sh PORT FILE
# Fills an empty Redis or Valkey on loopback, and saves its snapshot. Each server refuses some of the later commands.
set -eu
cat "$(dirname "$0")/sample.txt" - <<'COMMANDS' | redis-cli -p "$1" >/dev/null
SELECT 1
CONFIG SET maxmemory-policy allkeys-lfu
HSETEX timed PXAT 9000000000123 FIELDS 3 a 1 b 2 c 3
HPEXPIREAT timed 9000000000999 FIELDS 1 b
HPERSIST timed FIELDS 1 c
COPY timed bigtimed
HSETEX bigtimed FXX FIELDS 1 c long-abcabcabcabcabcabcabcabcabcabcabcabcabcabcabcabcabcabcabcabcabcabc
FUNCTION LOAD "#!lua name=lib\nredis.register_function('one', function() return 1 end)"
XADD released 1-1 a b
XGROUP CREATE released workers 0
XREADGROUP GROUP workers ann STREAMS released >
XNACK released workers FAIL IDS 1 1-1
XADD idempotent IDMP producer id * a b
ARINSERT array a 1 3.5 long-abcabcabcabcabcabcabcabcabcabcabcabcabcabcabcabcabcabcabcabcabcabc
VADD vectors VALUES 1 1 element
COMMANDS
redis-cli -p "$1" SAVE
cp "$(redis-cli -p "$1" CONFIG GET dir | tail -n 1)/dump.rdb" "$2"
