/** A server that makes a LogKV store available to Redis clients. */
module dev.logkv.server {
    requires transitive dev.logkv;
    requires io.netty.buffer;
    requires io.netty.common;
    requires io.netty.transport;
    requires static org.jspecify;

    exports dev.logkv.server;
}
