# A stand-in for the official image of Redis 8, around a real redis-server. The base has its user and libraries.
FROM localhost/logkv
USER root
COPY redis-server entrypoint.sh /opt/redis/
ENV PATH=/opt/redis:/usr/bin
HEALTHCHECK NONE
ENTRYPOINT ["dash", "/opt/redis/entrypoint.sh"]
CMD ["redis-server"]
