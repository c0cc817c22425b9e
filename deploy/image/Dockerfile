# Build this in a clone or in an unpacked archive. It uses no feature of BuildKit.
#     docker build -f deploy/image/Dockerfile -t logkv .
ARG BASE=debian:13-slim

# The runtime is linked from the base's own JDK, so it matches the image's processor and C library.
FROM $BASE AS build
RUN mkdir -p /usr/share/man/man1 \
    && apt-get update \
    && apt-get install -y --no-install-recommends ca-certificates curl openjdk-25-jdk-headless
WORKDIR /source
COPY . .
RUN LANG=C.UTF-8 sh deploy/image/install.sh /opt/logkv

FROM $BASE

# Services name the user of Redis's and Valkey's images, and call their client in health checks.
RUN groupadd --gid 999 redis \
    && useradd --uid 999 --gid redis --no-log-init --home-dir /nonexistent --shell /usr/sbin/nologin redis \
    && useradd --uid 999 --non-unique --gid redis --no-log-init --home-dir /nonexistent --shell /usr/sbin/nologin valkey \
    && apt-get update \
    && apt-get install -y --no-install-recommends acl curl opendoas redis-tools \
    && rm -rf /var/lib/apt/lists/* /etc/redis /var/lib/redis /var/log/redis \
    && groupadd --gid 10001 logkv \
    && useradd --uid 10001 --gid logkv --no-log-init --home-dir /nonexistent --shell /usr/sbin/nologin logkv \
    && install -d -o logkv -g logkv -m 1777 /data \
    && echo 'permit nopass nolog logkv as root cmd /opt/logkv/image/share-volume.sh args' >/etc/doas.conf \
    && ln -s /opt/logkv/bin/logkv /usr/local/bin/logkv \
    && ln -s /opt/logkv/image/health.sh /usr/local/bin/logkv-health \
    && ln -s /opt/logkv/image/entrypoint.sh /usr/local/bin/docker-entrypoint.sh \
    && ln -s /opt/logkv/image/redis-server.sh /usr/local/bin/redis-server \
    && ln -s redis-server /usr/local/bin/valkey-server \
    && ln -s /usr/bin/redis-cli /usr/local/bin/redis-cli \
    && ln -s /usr/bin/redis-cli /usr/local/bin/valkey-cli

COPY --from=build /opt/logkv /opt/logkv

# With a very large heap, the servers' AOT cache would have a layout of objects that smaller heaps do not use.
# Root needs no caches of its own.
RUN { XDG_CACHE_HOME=/dev/null LOGKV_JAVA_OPTIONS=-Xmx512m timeout 600 logkv serve --make-cache \
    || echo 'warning: the training failed, so this image lacks an AOT cache, and its servers or nodes start more slowly' >&2; } \
    && ln -sf /opt/logkv/image/sh.sh /bin/sh \
    && ln -s sh /bin/ash

LABEL org.opencontainers.image.title=LogKV \
    org.opencontainers.image.description="A persistent key-value store for Redis clients"

# The store is below the mount point, where a new volume may have a lost+found, and any user id can create it.
# The server binds IPv6 too, if the kernel has it.
ENV PATH=/usr/local/bin:/usr/bin:/bin:/opt/logkv/runtime/bin \
    LANG=C.UTF-8 \
    LOGKV_DIR=/data/store \
    LOGKV_BIND=0.0.0.0,-:: \
    LOGKV_HTTP_PORT=9121

# Numeric, so that Kubernetes can verify runAsNonRoot.
USER 10001:10001
WORKDIR /data
VOLUME /data
EXPOSE 6379 9121 16379
# The first start may load the data of a Redis. The start period ends with the first success.
HEALTHCHECK --interval=10s --timeout=6s --start-period=15m CMD ["logkv-health", "ready"]
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["redis-server"]
