/** A server that makes a LogKV store available to Redis clients. */
// Suppress two warnings: Micrometer has only automatic module names, and dev.logkv.cli, to which
// packages are exported, is built after this module.
@SuppressWarnings({"requires-automatic", "module"})
module dev.logkv.server {
    requires transitive dev.logkv;
    requires com.dynatrace.hash4j;
    requires dev.logkv.micrometer;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.codec.http;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires jdk.management; // for Micrometer's JVM metrics
    requires jdk.net; // for the times of TCP keepalive
    requires micrometer.registry.prometheus;
    requires org.apache.commons.codec;
    requires org.apache.lucene.analysis.common;
    requires org.apache.lucene.core;
    requires tools.jackson.core;
    requires static org.jspecify;

    exports dev.logkv.server;
    exports dev.logkv.server.client to
            dev.logkv.cli;
    exports dev.logkv.server.health to
            dev.logkv.cli;
    exports dev.logkv.server.load to
            dev.logkv.cli;
    exports dev.logkv.server.rdb to
            dev.logkv.cli;
    exports dev.logkv.server.resp to
            dev.logkv.cli;
    exports dev.logkv.server.spi;

    uses dev.logkv.server.ClusterBackups;
    uses dev.logkv.server.spi.ClusterProvider;
    uses dev.logkv.server.spi.InterpreterProvider;
    uses dev.logkv.server.spi.ReplicaReader;
}
