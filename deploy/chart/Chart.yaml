apiVersion: v2
name: logkv
description: A persistent key-value store for Redis clients, as one server or a Raft cluster
type: application
version: 0.10.0
appVersion: 0.10.0
