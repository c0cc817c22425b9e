package dev.logkv.server.cost;

import dev.logkv.Bucket;
import dev.logkv.BucketReader;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Snapshot;
import dev.logkv.engine.serving.ServingBucket;
import dev.logkv.engine.serving.ServingSnapshot;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts the entries that are read through a view of a store: one for each key that is looked up,
 * each seek, and each step of a cursor. Thread-safe.
 */
final class ReadCounter {
    private static final Map<Class<?>, Class<?>> SERVING =
            Map.of(Bucket.class, ServingBucket.class, Snapshot.class, ServingSnapshot.class);

    private static final Set<Class<?>> READERS =
            Set.of(
                    Bucket.class,
                    ServingBucket.class,
                    ServingSnapshot.class,
                    BucketReader.class,
                    Snapshot.class,
                    Cursor.class);

    /** The methods of these types that read no further entry. */
    private static final Set<String> FREE =
            Set.of(
                    "close name checkPut writeDelay reader sequence expiry key keySegment value valueSegment estimateCount put delete deleteRange load"
                            .split(" "));

    private final LongAdder entries = new LongAdder();

    LogKV viewOf(LogKV store) {
        return (LogKV) wrap(LogKV.class, store);
    }

    long entries() {
        return entries.sum();
    }

    private Object wrap(Class<?> type, Object target) {
        return Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {SERVING.getOrDefault(type, type)},
                new View(target));
    }

    /** Returns 0. An unknown way to read must not pass as a saving. */
    private static int requireNoRead(Method method) {
        if (READERS.contains(method.getDeclaringClass()) && !FREE.contains(method.getName())) {
            throw new AssertionError("ReadCounter does not know the reads of " + method);
        }
        return 0;
    }

    private final class View implements InvocationHandler {
        private final Object target;

        View(Object target) {
            this.target = target;
        }

        @Override
        public @Nullable Object invoke(
                Object proxy, Method method, @Nullable Object @Nullable [] arguments)
                throws Throwable {
            if (arguments != null
                    && arguments[0] instanceof Proxy bucket
                    && Proxy.getInvocationHandler(bucket) instanceof View view) {
                arguments[0] = view.target; // a snapshot accepts only the store's own buckets
            }
            Object result;
            try {
                result = method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
            entries.add(
                    switch (method.getName()) {
                        case "get", "read", "entry", "scan", "next" -> 1;
                        case "first", "last", "floor", "ceiling" -> 2;
                        case "getAll", "peekAll" -> ((List<?>) result).size();
                        default -> requireNoRead(method);
                    });
            Class<?> type = method.getReturnType();
            return result != null && READERS.contains(type) ? wrap(type, result) : result;
        }
    }
}
