# Services as they are written for Redis's and Valkey's images. Each has at most one variable of LogKV.
name: test

services:
  photos:
    image: logkv
    environment: {LOGKV_ALLOW_NO_PASSWORD: "yes"}
    healthcheck:
      test: redis-cli ping || exit 1

  social:
    image: logkv
    command: --save 60 1 --loglevel warning
    environment: {LOGKV_ALLOW_NO_PASSWORD: "yes"}
    healthcheck:
      test: [CMD, redis-cli, ping]
    volumes: [./social:/data]

  documents:
    image: logkv
    environment: {LOGKV_ALLOW_NO_PASSWORD: "yes"}
    volumes: [./documents:/data]

  sessions:
    image: logkv
    command: [sh, -c, 'exec redis-server --appendonly yes --appendfsync always --requirepass "$$REDIS_PASSWORD"']
    environment: {REDIS_PASSWORD: two words}
    healthcheck:
      test: [CMD-SHELL, 'redis-cli -a "$$REDIS_PASSWORD" ping | grep PONG']
    volumes: [./sessions:/data]

  cache:
    image: logkv
    command: [valkey-server, --port, "6380", --save, "", --maxmemory 64mb, --maxmemory-policy, allkeys-lfu]
    environment: {LOGKV_ALLOW_NO_PASSWORD: "yes"}
    healthcheck:
      test: [CMD, valkey-cli, -p, "6380", ping]
    read_only: true
    cap_drop: [ALL]

  configured:
    image: logkv
    command: redis-server /etc/redis/redis.conf --timeout 300
    volumes: [./redis.conf:/etc/redis/redis.conf:ro]
