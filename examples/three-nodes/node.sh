#!/bin/sh
# Runs the node with the client port $1. See docs/start/three-nodes.md.
exec logkv serve "node-$1" --port "$1" \
    --cluster-peers 127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003 >>"node-$1.log" 2>&1
