package dev.logkv.kafka.streams;

import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.query.FailureReason;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.query.PositionBound;
import org.apache.kafka.streams.query.Query;
import org.apache.kafka.streams.query.QueryConfig;
import org.apache.kafka.streams.query.QueryResult;
import org.jspecify.annotations.Nullable;

/**
 * Executes interactive queries (IQv2): checks the position bound and wraps results and failures.
 */
final class Queries {

    private Queries() {}

    /**
     * Executes a query, and returns its result or the reason for its failure.
     *
     * @param answer executes the query; null if the store does not support its type
     */
    static <R> QueryResult<R> answer(
            Query<R> query,
            PositionBound bound,
            QueryConfig config,
            StateStore store,
            TaskBucket bucket,
            @Nullable Supplier<@Nullable Object> answer) {
        long start = System.nanoTime();
        // Read the position before the entries, so that the result is at least as recent as the
        // position.
        Position position = bucket.position(config.getIsolationLevel());
        QueryResult<R> result = answer(query, bound, store, bucket, position, answer);
        if (config.isCollectExecutionInfo()) {
            long nanos = System.nanoTime() - start;
            result.addExecutionInfo("Handled in " + store.getClass() + " in " + nanos + "ns");
        }
        result.setPosition(position);
        return result;
    }

    // The query's type determines the result's type.
    @SuppressWarnings("unchecked")
    private static <R> QueryResult<R> answer(
            Query<R> query,
            PositionBound bound,
            StateStore store,
            TaskBucket bucket,
            Position position,
            @Nullable Supplier<@Nullable Object> answer) {
        if (answer == null) {
            return QueryResult.forUnknownQueryType(query, store);
        }
        int partition = bucket.context().taskId().partition();
        if (!isReached(position, bound, partition)) {
            return QueryResult.notUpToBound(position, bound, partition);
        }
        try {
            return (QueryResult<R>) QueryResult.forResult(answer.get());
        } catch (RuntimeException e) {
            return QueryResult.forFailure(
                    FailureReason.STORE_EXCEPTION,
                    "State store " + store.name() + " cannot answer " + query + ": " + e);
        }
    }

    /** Whether the store's position has reached the query's bound for this partition. */
    private static boolean isReached(Position position, PositionBound bound, int partition) {
        Position wanted = bound.position();
        for (String topic : wanted.getTopics()) {
            Long offset = wanted.getPartitionPositions(topic).get(partition);
            Map<Integer, Long> reached = position.getPartitionPositions(topic);
            if (offset != null && reached.getOrDefault(partition, -1L) < offset) {
                return false;
            }
        }
        return true;
    }
}
