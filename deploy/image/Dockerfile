# Build this in the unpacked archive that has a runtime:
#     docker build -f deploy/image/Dockerfile -t logkv .
ARG BASE=debian:12-slim
FROM $BASE

RUN apt-get update \
    && apt-get install -y --no-install-recommends curl \
    && rm -rf /var/lib/apt/lists/* \
    && groupadd --gid 10001 logkv \
    && useradd --uid 10001 --gid logkv --no-log-init --home-dir /nonexistent --shell /usr/sbin/nologin logkv \
    && install -d -o logkv -g logkv -m 1777 /data \
    && ln -s /opt/logkv/bin/logkv /usr/local/bin/logkv

COPY runtime /opt/logkv/runtime
COPY lib /opt/logkv/lib
COPY launcher /opt/logkv/launcher
COPY bin /opt/logkv/bin
COPY LICENSE copyright /opt/logkv/
COPY --chmod=755 deploy/image/health.sh /usr/local/bin/logkv-health

# With a very large heap, the servers' AOT cache would have a layout of objects that smaller heaps do not use.
# Root needs no caches of its own.
RUN XDG_CACHE_HOME=/dev/null LOGKV_JAVA_OPTIONS=-Xmx512m logkv serve --make-cache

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
HEALTHCHECK --interval=10s --timeout=6s --start-period=1m CMD ["logkv-health", "ready"]
ENTRYPOINT ["logkv"]
CMD ["serve"]
