package dev.logkv.cluster.raft;

import dev.logkv.server.spi.NodeSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The configuration of Ratis. */
final class RaftSettings {
    /** An entry, and what Ratis adds to it. */
    static final SizeInBytes ENTRY_LIMIT = SizeInBytes.valueOf(RaftGroup.ENTRY_BYTES_MAX + 1024);

    /** A vote takes two fsyncs, however slow they are. The election has its own timeout. */
    private static final TimeDuration VOTE_TIMEOUT = millis(120_000);

    private static final long APPEND_TIMEOUT_MILLIS_MIN = 3_000;

    /** Segments are cached whole, and one of small entries takes eight times its size in heap. */
    private static final SizeInBytes SEGMENT_SIZE = SizeInBytes.valueOf("1MB");

    /**
     * Each term starts a segment, and its first entry waits until this much is zeroed and synced.
     */
    private static final SizeInBytes PREALLOCATED_SIZE = SizeInBytes.valueOf("128KB");

    private RaftSettings() {}

    /**
     * Returns the properties of a node.
     *
     * @param unused a directory without Raft groups, so that Ratis starts none by itself
     */
    static RaftProperties properties(NodeSettings node, Path unused) {
        var properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(unused.toFile()));
        RaftServerConfigKeys.setRemovedGroupsDir(properties, unused.toFile());
        configureNetwork(properties, node);
        configureElections(properties);
        ElectionTimeout.set(properties, node.policy().electionTimeout().toMillis());
        configureLog(properties);
        return properties;
    }

    /** One property limits votes, which the server reads once, and appends, which leaders read. */
    static void afterServerIsBuilt(RaftProperties properties, NodeSettings node) {
        RaftServerConfigKeys.Rpc.setRequestTimeout(
                properties,
                millis(
                        Math.max(
                                APPEND_TIMEOUT_MILLIS_MIN,
                                5 * node.policy().electionTimeout().toMillis())));
    }

    /** Returns mutual TLS on the JDK's implementation. */
    static GrpcTlsConfig tls(NodeSettings.Credentials credentials) {
        return GrpcTlsConfig.newBuilder()
                .setKeyManager(new RenewedKeys(credentials))
                .setTrustManager(new RenewedTrust(credentials))
                .setMutualTls(true)
                .setSslProvider(SslProvider.JDK)
                .setProtocols("TLSv1.3")
                .build();
    }

    private static void configureNetwork(RaftProperties properties, NodeSettings node) {
        RaftConfigKeys.Rpc.setType(properties, new Appender.Rpc());
        GrpcConfigKeys.setUseEpoll(properties, false);
        GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf("16MB"));
        GrpcConfigKeys.Server.setHost(properties, node.bind().getHostAddress());
        GrpcConfigKeys.Server.setPort(properties, node.raftPort());
        GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(properties, 2);
    }

    private static void configureElections(RaftProperties properties) {
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, VOTE_TIMEOUT);
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, millis(2_000));
        // A newcomer receives the log without a vote until it is this close.
        RaftServerConfigKeys.setStagingCatchupGap(properties, 64);
        RaftServerConfigKeys.setStagingTimeout(properties, millis(10_000));
    }

    private static void configureLog(RaftProperties properties) {
        // The commit index need not be logged: the store's applied index bounds it from below.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SEGMENT_SIZE);
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, PREALLOCATED_SIZE);
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 1);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf("8MB"));
        RaftServerConfigKeys.Log.setQueueByteLimit(properties, SizeInBytes.valueOf("16MB"));
        RaftServerConfigKeys.Log.setWriteBufferSize(
                properties, SizeInBytes.valueOf(ENTRY_LIMIT.getSize() + 8));
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, ENTRY_LIMIT);
        RaftServerConfigKeys.Log.Appender.setBufferElementLimit(properties, 1_024);
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        // The leader only notifies a follower, which then fetches a snapshot itself.
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, false);
        // A restarted follower must hear from its leader within an election timeout.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(
                properties, "1ms,10, 200ms," + Integer.MAX_VALUE / 2);
        // No request is ever retried, and the default would keep a minute of replies in the heap.
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, millis(500));
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
