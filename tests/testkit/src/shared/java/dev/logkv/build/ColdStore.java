package dev.logkv.build;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Snapshot;
import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.engine.serving.CacheOnly;
import dev.logkv.engine.serving.Peek;
import dev.logkv.engine.serving.ServingBucket;
import dev.logkv.engine.serving.ServingSnapshot;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * A view of any store whose reads miss the cache when a test says so. Unlike a simulated disk, it
 * also reaches unflushed data, and the stores that a node of a cluster opens for itself. It covers
 * the reads that a server makes: through {@link LogKV#findBucket} and snapshots.
 */
public final class ColdStore {
    /** The share of reads that miss in the tests that support it; 0 by default. */
    public static final double SHARE = Double.parseDouble(System.getProperty("logkv.misses", "0"));

    private static final Set<String> READS = Set.of("read", "scan", "next", "valueSegment");

    private static final Map<Class<?>, Class<?>> SERVING =
            Map.of(Bucket.class, ServingBucket.class, Snapshot.class, ServingSnapshot.class);

    private ColdStore() {}

    /** Returns a view in which the {@link #SHARE} of reads miss, or the store if that is 0. */
    public static LogKV ifEnabled(LogKV store) {
        return ifEnabled(store, () -> {});
    }

    /** The same, with an action for each {@link CacheMiss#load}. */
    public static LogKV ifEnabled(LogKV store, Runnable load) {
        return SHARE == 0 ? store : random(store, SHARE, load);
    }

    public static LogKV random(LogKV store, double share, Runnable load) {
        var random = new SplittableRandom(1);
        return of(store, () -> random.nextDouble() < share, load);
    }

    /**
     * Returns a view of a store.
     *
     * @param misses decides each read that must not wait, on the reader's thread
     * @param load runs for {@link CacheMiss#load}
     */
    public static LogKV of(LogKV store, BooleanSupplier misses, Runnable load) {
        return new View(store, misses, load, ConcurrentHashMap.newKeySet()).as(LogKV.class);
    }

    private static final class View implements InvocationHandler {
        private final Object target;
        private final BooleanSupplier misses;
        private final Runnable load;

        /** The keys that a peek has reported as on disk. Reading one is its load. */
        private final Set<ByteBuffer> onDisk;

        private boolean isBroken;

        View(Object target, BooleanSupplier misses, Runnable load, Set<ByteBuffer> onDisk) {
            this.onDisk = onDisk;
            this.target = target;
            this.misses = misses;
            this.load = load;
        }

        <T> T as(Class<T> type) {
            return type.cast(
                    Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, this));
        }

        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            String name = method.getName();
            if (isBroken && !name.equals("close")) {
                throw new AssertionError(name + " on a cursor that has missed");
            }
            if (READS.contains(name) && CacheOnly.isActive() && misses.getAsBoolean()) {
                isBroken = target instanceof Cursor;
                throw new CacheMiss(load);
            }
            if (name.equals("equals")) {
                return proxy == arguments[0];
            }
            if (name.equals("read")
                    && !CacheOnly.isActive()
                    && arguments[0] instanceof byte[] key
                    && onDisk.remove(ByteBuffer.wrap(key))) {
                load.run();
            }
            Object result = call(method, arguments);
            if (name.equals("peekAll")) {
                return withMisses((List<?>) arguments[arguments.length - 2], (List<?>) result);
            }
            Class<?> type = method.getReturnType();
            boolean isCovered =
                    type == Cursor.class
                            || type == Snapshot.class
                            || (type == Bucket.class && name.equals("findBucket"));
            return isCovered && result != null
                    ? new View(result, misses, load, onDisk).as(SERVING.getOrDefault(type, type))
                    : result;
        }

        private List<Object> withMisses(List<?> keys, List<?> peeks) {
            var changed = new ArrayList<Object>(peeks);
            for (int i = 0; i < keys.size(); i++) {
                if (misses.getAsBoolean()) {
                    onDisk.add(ByteBuffer.wrap((byte[]) keys.get(i)));
                    changed.set(i, new Peek(Peek.Status.ON_DISK, null));
                }
            }
            return changed;
        }

        private Object call(Method method, Object[] arguments) throws Throwable {
            for (int i = 0; arguments != null && i < arguments.length; i++) {
                if (arguments[i] instanceof Proxy
                        && Proxy.getInvocationHandler(arguments[i]) instanceof View view) {
                    arguments[i] = view.target;
                }
            }
            try {
                return method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }
    }
}
