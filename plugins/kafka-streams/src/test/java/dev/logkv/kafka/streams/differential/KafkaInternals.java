package dev.logkv.kafka.streams.differential;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.internals.ProcessorContextImpl;
import org.apache.kafka.streams.processor.internals.ProcessorStateManager;
import org.apache.kafka.streams.processor.internals.StreamTask;
import org.apache.kafka.streams.state.internals.LogicalKeyValueSegments;
import org.apache.kafka.streams.state.internals.RocksDBVersionedStore;
import org.apache.kafka.streams.state.internals.VersionedKeyValueToBytesStoreAdapter;
import org.apache.kafka.streams.state.internals.WrappedStateStore;
import org.jspecify.annotations.Nullable;

/**
 * Access to the internals of {@code TopologyTestDriver}, whose public API commits after every
 * record and cannot restart.
 */
final class KafkaInternals {

    private KafkaInternals() {}

    static StreamTask task(TopologyTestDriver driver) {
        return (StreamTask) field(driver, "task");
    }

    /** Passes changelog records to a store, as the state updater does. */
    static void restore(
            StreamTask task, String topic, List<ConsumerRecord<byte[], byte[]>> records) {
        ProcessorStateManager manager =
                ((ProcessorContextImpl) task.processorContext()).stateManager();
        Object store = call(manager, "storeMetadata", new TopicPartition(topic, 0));
        call(manager, "restore", store, records, OptionalLong.empty());
    }

    /** Returns the history segments of a versioned RocksDB store; none for other stores. */
    static List<Long> historySegments(StateStore store) {
        LogicalKeyValueSegments segments = segments(store);
        return segments == null
                ? List.of()
                : ((Map<?, ?>) field(segments, "segments"))
                        .keySet().stream().map(Long.class::cast).toList();
    }

    /**
     * Reopens history segments. After a restart, Kafka's versioned store sees none of its history
     * until a write happens to open the segment again. LogKV's store does not copy that fault.
     */
    static void reopenHistory(StateStore store, List<Long> ids, StreamTask task) {
        LogicalKeyValueSegments segments = segments(store);
        if (segments != null) {
            ids.forEach(id -> segments.getOrCreateSegment(id, task.processorContext()));
        }
    }

    private static @Nullable LogicalKeyValueSegments segments(StateStore store) {
        if (store instanceof WrappedStateStore<?, ?, ?> layers) {
            Object adapter = layers.findInner(VersionedKeyValueToBytesStoreAdapter.class);
            if (adapter != null && field(adapter, "inner") instanceof RocksDBVersionedStore rocks) {
                return (LogicalKeyValueSegments) field(rocks, "segmentStores");
            }
        }
        return null;
    }

    private static Object field(Object owner, String name) {
        for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (field.getName().equals(name)) {
                    field.setAccessible(true);
                    try {
                        return field.get(owner);
                    } catch (IllegalAccessException e) {
                        throw new LinkageError(name, e);
                    }
                }
            }
        }
        throw new NoSuchFieldError(name);
    }

    private static Object call(Object owner, String name, Object... arguments) {
        for (Method method : owner.getClass().getDeclaredMethods()) {
            if (method.getName().equals(name) && method.getParameterCount() == arguments.length) {
                method.setAccessible(true);
                try {
                    return method.invoke(owner, arguments);
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException(name + " failed", e);
                }
            }
        }
        throw new NoSuchMethodError(name);
    }
}
