package dev.logkv.tests.cluster.workload;

import dev.logkv.testkit.Reply;
import dev.logkv.tests.cluster.harness.TestNode;
import dev.logkv.tests.cluster.history.Guarantee;
import dev.logkv.tests.cluster.history.Operation;
import dev.logkv.tests.cluster.history.Outcome;
import dev.logkv.tests.cluster.history.Request;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** Classifies replies and collects them as a history. Thread-safe. */
final class Recorder {
    /** The errors which promise that the command had no effect. */
    private static final Set<String> REFUSALS =
            Set.of("MOVED", "TRYAGAIN", "CLUSTERDOWN", "DISKFULL", "OOM", "EXECABORT");

    private final long originNanos = System.nanoTime();
    private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();
    private final Queue<Operation> surprises = new ConcurrentLinkedQueue<>();
    private final Map<String, Long> lastWriteByTag = new ConcurrentHashMap<>();

    /** For each node whose reads must be current, the time from which they must. */
    private final Map<TestNode, Long> currentSince = new ConcurrentHashMap<>();

    long now() {
        return System.nanoTime() - originNanos;
    }

    /**
     * Records a request that has just ended.
     *
     * @param reply null if the connection broke or timed out
     */
    Operation record(Request request, TestNode node, long startNanos, @Nullable Reply reply) {
        return record(request, node, Guarantee.LEADER, startNanos, reply);
    }

    /**
     * Records a read after {@code READONLY} that has just ended. It may be stale unless the node
     * was expected to be current from its start to its end.
     */
    void recordReadOnly(Request read, TestNode node, long startNanos, Reply reply) {
        boolean isCurrent = startNanos > currentSince.getOrDefault(node, Long.MAX_VALUE);
        record(
                read,
                node,
                isCurrent ? Guarantee.CURRENT : Guarantee.POSSIBLY_STALE,
                startNanos,
                reply);
    }

    void expectCurrent(TestNode node) {
        currentSince.putIfAbsent(node, now());
    }

    void allowStale(TestNode node) {
        currentSince.remove(node);
    }

    private Operation record(
            Request request,
            TestNode node,
            Guarantee guarantee,
            long startNanos,
            @Nullable Reply reply) {
        long losses = node.dataLossesBefore(originNanos + startNanos);
        Outcome outcome = outcomeOf(request, reply);
        var operation =
                new Operation(
                        request,
                        losses == 0 ? node.toString() : node + " after data loss " + losses,
                        guarantee,
                        outcome,
                        reply == null ? "(no reply)" : reply.isNil() ? "nil" : reply.toString(),
                        startNanos,
                        now());
        operations.add(operation);
        if (reply != null && outcome == Outcome.UNKNOWN && !reply.errorCode().equals("UNKNOWN")) {
            surprises.add(operation);
        }
        if (outcome == Outcome.ACKNOWLEDGED && !request.value().isEmpty()) {
            lastWriteByTag.merge(ShardKeys.tagOf(request.key()), startNanos, Math::max);
        }
        return operation;
    }

    /** Returns whether a write that started after a given time was acknowledged. */
    boolean hasWriteSince(ShardKeys keys, long nanos) {
        return lastWriteByTag.getOrDefault(keys.tag(), -1L) > nanos;
    }

    /** Returns the operations since the last {@link #clear}. */
    List<Operation> operations() {
        return List.copyOf(operations);
    }

    /** Returns the operations whose error does not say whether they had an effect. */
    List<Operation> surprises() {
        return List.copyOf(surprises);
    }

    void clear() {
        operations.clear();
    }

    private static Outcome outcomeOf(Request request, Reply reply) {
        if (reply == null) {
            return Outcome.UNKNOWN;
        }
        if (reply.isError()) {
            return REFUSALS.contains(reply.errorCode()) ? Outcome.REFUSED : Outcome.UNKNOWN;
        }
        boolean isAbortedByWatch = reply.isNil() && request.action() == Request.Action.APPEND;
        return isAbortedByWatch ? Outcome.REFUSED : Outcome.ACKNOWLEDGED;
    }
}
