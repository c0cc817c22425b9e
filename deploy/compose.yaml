# One server, on this machine's loopback address. In a clone or an unpacked archive:
#     LOGKV_PASSWORD=... docker compose -f deploy/compose.yaml up -d
name: logkv

services:
  logkv:
    build:
      context: ..
      dockerfile: deploy/image/Dockerfile
    environment:
      LOGKV_PASSWORD: ${LOGKV_PASSWORD:?choose a password}
    ports:
      - 127.0.0.1:6379:6379
      - 127.0.0.1:9121:9121
    volumes:
      - data:/data
    tmpfs:
      - /tmp:exec,mode=1777 # the Lua library is loaded from here
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    mem_limit: 1g
    ulimits:
      nofile: 65536
    stop_grace_period: 1m
    restart: unless-stopped

volumes:
  data:
