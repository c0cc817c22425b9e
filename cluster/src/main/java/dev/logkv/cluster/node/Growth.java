package dev.logkv.cluster.node;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.raft.PeerNetwork;
import dev.logkv.cluster.raft.Peers;
import dev.logkv.cluster.replica.Clones;
import dev.logkv.cluster.replica.ShardReplica;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.SlotRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures the shards, and asks the leader of the largest to split it. Nothing here is durable: a
 * request that is lost has changed nothing. The methods block. Thread-safe.
 */
final class Growth {
    /**
     * The size added per hash slot when choosing the shard to split, so that among nearly empty
     * shards the one with the most slots is chosen.
     */
    private static final long SLOT_BYTES = 1 << 10;

    /**
     * The members' combined answers to a {@code SURVEY} request, which are fresher than their
     * periodic reports.
     *
     * @param liveBytes each shard's live data size, as measured by its leader
     * @param objections the reasons why members cannot split a shard
     * @param isSplitting whether a split is unfinished, or some member has another placement
     *     version
     */
    private record Survey(
            Map<Integer, Long> liveBytes, List<String> objections, boolean isSplitting) {
        long bytesOf(int shard) {
            Long bytes = liveBytes.get(shard);
            if (bytes == null) {
                throw new RetryException("shard " + shard + " has no leader");
            }
            return bytes;
        }
    }

    private final ClusterView view;
    private final Peers peers;
    private final NodeDirectory directory;
    private final Clones clones;
    private final IntFunction<@Nullable ShardReplica> replicas;

    Growth(
            ClusterView view,
            Peers peers,
            NodeDirectory directory,
            Clones clones,
            IntFunction<@Nullable ShardReplica> replicas) {
        this.directory = directory;
        this.clones = clones;
        this.view = view;
        this.peers = peers;
        this.replicas = replicas;
    }

    void start(Cluster.Observer server, Runnable changed) {
        peers.serve(PeerNetwork.Method.SURVEY, (_, reply) -> answer(server, reply));
        peers.serve(
                PeerNetwork.Method.SPLIT,
                (request, _) -> {
                    ShardReplica replica = replicas.apply(request.getInt());
                    Placement placement = view.placement();
                    if (replica != null && request.getLong() == placement.version()) {
                        if (request.getBoolean()) {
                            replica.splitting().request(placement.slots(replica.shard()));
                            changed.run();
                        } else {
                            replica.splitting().flush();
                        }
                    }
                });
    }

    /**
     * Returns a function from shard number to live bytes. It gives 0 for all shards if some member
     * is unavailable.
     */
    IntToLongFunction sizes() {
        Placement placement = view.placement();
        return active(placement).allMatch(member -> view.reports().works(member.id()))
                ? survey(placement)::bytesOf
                : _ -> 0;
    }

    /** Implements {@link Cluster#split}. */
    synchronized Optional<String> split(int wanted) {
        Placement placement = view.placement();
        if (placement.replicas().size() >= wanted) {
            return Optional.empty();
        }

        active(placement)
                .filter(member -> !view.reports().works(member.id()))
                .findAny()
                .ifPresent(member -> {
                    throw new IllegalStateException(
                            member + " is unreachable; start it or remove it before splitting");
                });
        Survey survey = survey(placement);
        if (survey.isSplitting()) {
            throw new RetryException("a split or another change is in progress");
        }
        if (!survey.objections().isEmpty()) {
            throw new IllegalStateException(survey.objections().getFirst());
        }
        int shard =
                IntStream.range(0, placement.replicas().size())
                        .filter(index -> placement.slots(index).count() > 1)
                        .boxed()
                        .max(
                                Comparator.comparingLong(index ->
                                        survey.bytesOf(index)
                                                + SLOT_BYTES * placement.slots(index).count()))
                        .orElseThrow();
        List<Placement.Member> holders =
                active(placement)
                        .filter(member -> placement.replicas().get(shard).contains(member.id()))
                        .toList();
        holders.forEach(member -> checkRoom(member, shard, survey.bytesOf(shard)));
        SlotRange slots = placement.slots(shard);
        // The first pass makes all replicas flush, and the second starts the split.
        for (boolean begins : List.of(false, true)) {
            askAll(
                    holders,
                    PeerNetwork.Method.SPLIT,
                    peers.request().putInt(shard).putLong(placement.version()).putBoolean(begins));
        }
        return Optional.of(
                "splitting shard "
                        + shard
                        + ": the slots "
                        + slots.upperHalf()
                        + " become shard "
                        + placement.replicas().size()
                        + skewWarning(placement, slots));
    }

    private static String skewWarning(Placement placement, SlotRange largest) {
        return IntStream.range(0, placement.replicas().size())
                        .anyMatch(shard -> placement.slots(shard).count() > 3 * largest.count())
                ? "; warning: few slots have much of the data, and no split divides a key, hash tag or bucket"
                : "";
    }

    /**
     * Throws unless a member has disk space for a second copy of the shard. After a split, both
     * halves share the old files, which are deleted only when both have rewritten their part.
     */
    private void checkRoom(Placement.Member member, int shard, long bytes) {
        Report report = view.reports().recent(member.id());
        if (report != null && report.headroomBytes() - ShardReplica.RESERVE_BYTES < bytes) {
            throw new IllegalStateException(
                    String.format(
                            Locale.ROOT,
                            "%s needs room for %,d more bytes while shard %d splits; add disk space, or replace the node with a larger one",
                            member,
                            bytes,
                            shard));
        }
    }

    private Survey survey(Placement placement) {
        var bytes = new HashMap<Integer, Long>();
        var objections = new ArrayList<String>();
        boolean isSplitting = false;
        for (Decoder reply :
                askAll(active(placement).toList(), PeerNetwork.Method.SURVEY, peers.request())) {
            isSplitting |= reply.getLong() != placement.version();
            isSplitting |= reply.getBoolean();
            objections.addAll(reply.getAll(reply::getString));
            reply.getAll(() -> Map.entry(reply.getInt(), reply.getLong()))
                    .forEach(size -> bytes.put(size.getKey(), size.getValue()));
        }
        return new Survey(bytes, objections, isSplitting);
    }

    private void answer(Cluster.Observer server, Encoder reply) throws IOException {
        Placement placement = view.placement();
        List<ShardReplica> held =
                IntStream.range(0, placement.replicas().size())
                        .boxed()
                        .flatMap(shard -> Stream.ofNullable(replicas.apply(shard)))
                        .toList();
        List<ShardReplica> led = held.stream().filter(ShardReplica::leads).toList();
        String objection =
                (held.size() + 1) * ShardReplica.HEAP_BYTES > Runtime.getRuntime().maxMemory()
                        ? "its heap has no room for another replica; add nodes and rebalance, or raise -Xmx"
                        : server.objectionToSplit();
        for (ShardReplica replica : held) {
            Path store = directory.shard(placement.shard(replica.shard())).store();
            if (!clones.reaches(store) || !clones.reaches(directory.root().resolve("shards"))) {
                objection = store + " is on another file system or mount than " + directory.node();
            }
        }
        reply.putLong(placement.version())
                .putBoolean(
                        led.stream()
                                .anyMatch(replica -> replica.splitting().report(placement) != null))
                .putAll(
                        objection == null ? List.<String>of() : List.of(objection),
                        reason ->
                                reply.putString(
                                        placement.name(view.id())
                                                + " cannot split a shard: "
                                                + reason))
                .putAll(
                        led,
                        replica ->
                                reply.putInt(replica.shard()).putLong(replica.store().liveBytes()));
    }

    private List<Decoder> askAll(
            List<Placement.Member> members, PeerNetwork.Method method, Encoder request) {
        List<CompletableFuture<Decoder>> replies =
                members.stream()
                        .map(member ->
                                peers.network().send(member.address().forNodes(), method, request))
                        .toList();
        try {
            return replies.stream().map(CompletableFuture::join).toList();
        } catch (CompletionException e) {
            throw new RetryException(Problems.rootMessage(e));
        }
    }

    private static Stream<Placement.Member> active(Placement placement) {
        return placement.members().stream().filter(member -> !member.isLeaving());
    }
}
