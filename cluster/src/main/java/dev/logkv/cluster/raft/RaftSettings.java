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
    /** The maximum size of a log entry, including Ratis's own fields. */
    static final SizeInBytes ENTRY_LIMIT = SizeInBytes.valueOf(RaftGroup.ENTRY_BYTES_MAX + 1024);

    /**
     * The timeout of a vote request. It is long because a vote needs two fsyncs, which may be very
     * slow. The election has a separate timeout.
     */
    private static final TimeDuration VOTE_TIMEOUT = millis(120_000);

    private static final long APPEND_TIMEOUT_MILLIS_MIN = 3_000;

    /**
     * The maximum size of a Raft log segment. It is small because Ratis caches whole segments, and
     * small entries take eight times their size in the heap.
     */
    private static final SizeInBytes SEGMENT_SIZE = SizeInBytes.valueOf("1MB");

    /**
     * The preallocation size of a segment. It is small because each term starts a segment, and the
     * term's first entry waits until this many bytes are zeroed and fsynced.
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

    /**
     * Sets the timeout of append requests. Ratis uses one property for both vote and append
     * timeouts. It reads the vote timeout once, while building the server, so changing the property
     * afterwards affects only appends.
     */
    static void afterServerIsBuilt(RaftProperties properties, NodeSettings node) {
        RaftServerConfigKeys.Rpc.setRequestTimeout(
                properties,
                millis(
                        Math.max(
                                APPEND_TIMEOUT_MILLIS_MIN,
                                5 * node.policy().electionTimeout().toMillis())));
    }

    /** Returns a mutual TLS configuration that uses the JDK's TLS provider. */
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
        // A new member becomes a voter only once it is within this many entries of the leader.
        RaftServerConfigKeys.setStagingCatchupGap(properties, 64);
        RaftServerConfigKeys.setStagingTimeout(properties, millis(10_000));
    }

    private static void configureLog(RaftProperties properties) {
        // Do not log the commit index: after a restart, the store's applied index is a lower bound.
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
        // Retry often, so that a restarted follower hears from the leader before its election
        // timeout.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(
                properties, "1ms,10, 200ms," + Integer.MAX_VALUE / 2);
        // No request is ever retried, and the default would keep a minute of replies in the heap.
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, millis(500));
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
