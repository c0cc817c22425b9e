package dev.logkv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.ChildJvm;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.integration.CompletionListenerFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls a cache inside monitors, on the Java versions in which those pin virtual threads. */
@Tag("long")
@Tag("jvm")
@EnabledForJreRange(max = JRE.JAVA_23)
final class PinnedCallersTest {

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5})
    void calls_thatOccupyAllCarriers_complete(int carriers) throws IOException {
        List<String> options =
                List.of(
                        "-Djdk.virtualThreadScheduler.parallelism=" + carriers,
                        "-Djdk.virtualThreadScheduler.maxPoolSize=" + carriers);
        try (var child = ChildJvm.start(Program.class, options, Integer.toString(carriers))) {
            assertThat(child.limited(child::lines)).containsExactly("11", "22", "null", "done");
        }
    }

    static final class Program {
        private static final int CALLERS = 10;
        private static final Executor VIRTUAL = Thread::startVirtualThread;

        public static void main(String[] arguments) throws Exception {
            int carriers = Integer.parseInt(arguments[0]);
            try (var provider = new LogKVCachingProvider()) {
                CacheManager manager = provider.getCacheManager();
                Cache<String, Integer> cache =
                        manager.createCache("a", new MutableConfiguration<>());
                Map<String, Integer> map = new ConcurrentHashMap<>();
                whileKeyIsLocked(cache, carriers, () -> inMonitor(() -> add(cache, () -> {})));
                whileKeyIsLocked(
                        cache, carriers, () -> map.compute("k", (k, v) -> add(cache, () -> {})));
                whileKeyIsLocked(cache, carriers, () -> inMonitor(cache::removeAll));
                start(() -> inMonitor(() -> load(cache))).join();
                start(() -> createAndClose(manager)).join();
            }
            for (Thread thread : Thread.getAllStackTraces().keySet()) {
                if (thread.getName().matches("logkv-.*carrier.*")) {
                    thread.join();
                }
            }
            System.out.println("done");
        }

        /** The lock's holder resumes when all carriers are taken, and then needs another thread. */
        private static void whileKeyIsLocked(
                Cache<String, Integer> cache, int carriers, Runnable call) {
            var started = new Semaphore(0);
            var resumed = new Semaphore(0);
            Runnable query =
                    () -> {
                        started.release();
                        resumed.acquireUninterruptibly();
                        awaitVirtualThread();
                    };
            var holder = CompletableFuture.runAsync(() -> add(cache, query), VIRTUAL);
            started.acquireUninterruptibly();
            var callers =
                    start(
                            () -> {
                                started.release();
                                call.run();
                            });
            started.acquireUninterruptibly(carriers);
            resumed.release();
            holder.join();
            callers.join();
            System.out.println(cache.get("k"));
        }

        private static int add(Cache<String, Integer> cache, Runnable meanwhile) {
            return cache.invoke(
                    "k",
                    (entry, ignored) -> {
                        int next = entry.exists() ? entry.getValue() + 1 : 1;
                        meanwhile.run();
                        entry.setValue(next);
                        return next;
                    });
        }

        private static void load(Cache<String, Integer> cache) {
            var loaded = new CompletionListenerFuture();
            cache.loadAll(Set.of("k"), true, loaded);
            try {
                loaded.get();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        }

        private static void createAndClose(CacheManager manager) {
            var listener =
                    new MutableCacheEntryListenerConfiguration<Object, Object>(
                            WaitingListener::new, null, false, true);
            var configuration =
                    new MutableConfiguration<>().addCacheEntryListenerConfiguration(listener);
            manager.createCache("of" + Thread.currentThread().threadId(), configuration).close();
        }

        private static CompletableFuture<Void> start(Runnable call) {
            List<CompletableFuture<Void>> calls = new ArrayList<>();
            for (int i = 0; i < CALLERS; i++) {
                calls.add(CompletableFuture.runAsync(call, VIRTUAL));
            }
            return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
        }

        private static synchronized void inMonitor(Runnable call) {
            call.run();
        }

        private static void awaitVirtualThread() {
            CompletableFuture.runAsync(() -> {}, VIRTUAL).join();
        }
    }

    /** Waits for a virtual thread when it is created and closed, as a connection pool may. */
    private static final class WaitingListener
            implements CacheEntryCreatedListener<Object, Object>, Closeable {
        WaitingListener() {
            Program.awaitVirtualThread();
        }

        @Override
        public void onCreated(Iterable<CacheEntryEvent<?, ?>> events) {}

        @Override
        public void close() {
            Program.awaitVirtualThread();
        }
    }
}
