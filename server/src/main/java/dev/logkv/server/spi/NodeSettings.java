package dev.logkv.server.spi;

import dev.logkv.LogKV;
import dev.logkv.Options;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a node of a cluster starts with.
 *
 * @param bind the address on which the Raft port listens
 * @param address the address advertised to clients and other nodes
 * @param credentials for mutual TLS between nodes; null only if the bind address is loopback
 * @param storeOptions returns new options for the shard's store in a directory
 * @param memoryBytes the budget for the memtables of all shards together
 * @param preparer makes a store ready to be served as a shard, before a cluster is founded with it;
 *     throws {@link IllegalStateException} if it cannot be
 * @param raftPort the local Raft port, which may differ from the advertised port
 * @param authenticatesClients whether every client needs a password or a certificate
 */
public record NodeSettings(
        Path directory,
        Start start,
        InetAddress bind,
        NodeAddress address,
        @Nullable Credentials credentials,
        Function<Path, Options.Builder> storeOptions,
        long memoryBytes,
        InstantSource clock,
        Consumer<LogKV> preparer,
        int raftPort,
        Policy policy,
        boolean authenticatesClients) {

    /**
     * How the node guards against failures.
     *
     * @param zone the node's availability zone; empty to keep any previously recorded zone
     * @param electionTimeout the minimum time that a follower waits for its leader before it starts
     *     an election
     * @param repairAfter how long a member may be silent before it loses its replicas
     */
    public record Policy(String zone, Duration electionTimeout, Duration repairAfter) {
        public static final Policy DEFAULT =
                new Policy("", Duration.ofMillis(600), Duration.ofMinutes(10));
    }

    /** How the node becomes a member. */
    public sealed interface Start {}

    /** The directory already belongs to a member. */
    public record Restart() implements Start {}

    /**
     * Founds a cluster, from the stores in the directory if it has any.
     *
     * @param shards the number of shards; 0 for the number already in the directory, or 1 if it has
     *     none
     */
    public record Found(int shards) implements Start {}

    /**
     * Joins a cluster, unless the directory already belongs to a member.
     *
     * @param member returns a member's {@linkplain NodeAddress#forNodes Raft address}; it is called
     *     again after a failure
     */
    public record Join(Supplier<String> member) implements Start {}

    /**
     * Joins the cluster of some peers, or founds one with all of them, unless the directory already
     * belongs to a member. If the node finds itself among the peers, it uses that entry as its
     * address.
     *
     * @param shards the number of shards if a new cluster is founded
     * @param fallback this node's address if it is not among the peers, or null
     * @param isFallbackGiven whether the fallback may be used while an unidentified peer could
     *     still be this node
     * @param firstData restores the data of a new cluster into a directory, and returns whether
     *     there is any. It throws if no cluster may be founded
     */
    public record Bootstrap(
            List<NodeAddress> peers,
            int shards,
            @Nullable NodeAddress fallback,
            boolean isFallbackGiven,
            Predicate<Path> firstData)
            implements Start {}

    /**
     * Founds a new cluster from a member's directory, after its cluster has lost the majority.
     *
     * @param cluster the id of the lost cluster, so that a repeated start cannot recover again
     */
    public record Recover(String cluster) implements Start {}

    /**
     * A node's key and certificate chain, and the issuers of the other nodes' certificates.
     *
     * @param renewal supplies the latest credentials without blocking; null if they never change
     */
    public record Credentials(
            PrivateKey key,
            List<X509Certificate> chain,
            List<X509Certificate> authorities,
            @Nullable Supplier<Credentials> renewal) {
        /** Returns the version that a new connection should use. */
        public Credentials latest() {
            return renewal == null ? this : renewal.get();
        }

        @Override
        public String toString() {
            return "Credentials[" + chain.getFirst().getSubjectX500Principal() + "]";
        }
    }
}
