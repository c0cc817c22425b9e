# Services as they are written for Redis's and Valkey's images. Each has at most one variable of LogKV.
x-service: &service
  image: localhost/${IMAGE:-logkv}
  ports: ["127.0.0.1:6379:6379", "127.0.0.1:9121:9121"]

services:
  photos:
    <<: *service
    environment: {LOGKV_ALLOW_NO_PASSWORD: "yes"}
    healthcheck:
      test: redis-cli ping || exit 1
    volumes: ["photos:/data"]

  social:
    <<: *service
    command: --save 60 1 --loglevel warning
    environment: {LOGKV_ALLOW_NO_PASSWORD: "yes"}
    healthcheck:
      test: [CMD, redis-cli, ping]
    volumes: ["./social:/data"]

  sessions:
    <<: *service
    command: [sh, -c, 'redis-server --appendonly yes --appendfsync always --requirepass "$$REDIS_PASSWORD"']
    environment: {REDIS_PASSWORD: two words}
    healthcheck:
      test: [CMD-SHELL, 'redis-cli -a "$$REDIS_PASSWORD" ping | grep PONG']
    volumes: ["./sessions:/data"]

  wiki:
    <<: *service
    init: true
    entrypoint: [/bin/sh, -e, -c]
    command:
      - |
        if [ -n "$$OPEN" ]; then
          exec redis-server
        else
          echo 'maxclients 77' | redis-server - --requirepass hunter2
        fi

  secretive:
    <<: *service
    command: [sh, -c, 'redis-server --requirepass "$$(cat ${SECRET:-/run/secrets/password})"']
    secrets: [password]

  cache:
    <<: *service
    ports: ["127.0.0.1:6379:6380"]
    command: [valkey-server, --port, "6380", --save, "", --maxmemory 64mb, --maxmemory-policy, allkeys-lfu]
    environment: {LOGKV_ALLOW_NO_PASSWORD: "yes"}
    healthcheck:
      test: [CMD, valkey-cli, -p, "6380", ping]
    read_only: true
    cap_drop: [ALL]

  configured:
    <<: *service
    command: redis-server /etc/redis/redis.conf --timeout 300
    working_dir: /
    volumes: ["./configuration:/etc/redis:ro", "./configured:/data"]

  documents:
    <<: *service
    command: redis-server ${ARGUMENTS}
    environment: {LOGKV_ALLOW_NO_PASSWORD: "${OPEN:-yes}"}
    volumes: ["./${DIRECTORY:-documents}:${MOUNT:-/data}"]

  redis:
    <<: *service
    command: redis-server --appendonly yes
    environment: {LOGKV_ALLOW_NO_PASSWORD: "yes"}
    healthcheck:
      test: [CMD, redis-cli, --raw, incr, ping]
    mem_limit: 256m
    volumes: ["${VOLUME:-redis}:/data"]

  redis-new:
    image: localhost/redis
    command: redis-server --appendonly yes
    healthcheck:
      test: [CMD, redis-cli, --raw, incr, ping]
    volumes: ["redis-new:/data"]

volumes: {photos: {}, redis: {}, redis-new: {}}

secrets:
  password: {file: ./password}
