package dev.logkv.tests.cluster.harness;

import dev.logkv.LogKV;
import dev.logkv.build.ColdStore;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.ClusterProvider;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.Topology;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.nio.file.Path;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * A bug that the history checker must find. A node with the setting {@code bug} runs the real
 * cluster module behind a provider that decorates its replicas. So does one whose reads miss the
 * cache at random, with {@code -Dlogkv.misses}.
 */
public enum SeededBug {
    /** A write is acknowledged if its commit has not succeeded within a short time. */
    REPLY_BEFORE_COMMIT {
        @Override
        CompletableFuture<Void> commit(Replica replica, Effects effects) {
            CompletableFuture<Void> commit = replica.commit(effects);
            return effects.buckets().isEmpty()
                    ? commit
                    : commit.exceptionally(_ -> null)
                            .completeOnTimeout(null, 200, TimeUnit.MILLISECONDS);
        }
    },

    /** A node that takes itself for the leader answers reads without asking the majority. */
    LOCAL_READ {
        @Override
        CompletableFuture<Void> commit(Replica replica, Effects effects) {
            return effects.buckets().isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : replica.commit(effects);
        }
    },

    /** After the first split, shard 0 serves all slots for two more seconds. */
    PARENT_KEEPS_SLOTS {
        @Override
        CompletableFuture<Void> commit(Replica replica, Effects effects) {
            return replica.commit(effects);
        }

        @Override
        Topology topology(Topology real) {
            if (real.shards().size() == 1) {
                unsplitNanos = System.nanoTime();
            }
            return real.shards().size() == 1
                            || System.nanoTime() - unsplitNanos > TimeUnit.SECONDS.toNanos(2)
                    ? real
                    : new Topology(
                            real.clusterId(),
                            real.version(),
                            real.self(),
                            real.members(),
                            List.of(
                                    upTo(real.shards().get(0), Topology.SLOTS - 1),
                                    upTo(real.shards().get(1), -1)),
                            real.settings());
        }

        private static Topology.Shard upTo(Topology.Shard real, int lastSlot) {
            return new Topology.Shard(
                    real.index(),
                    real.firstSlot(),
                    lastSlot,
                    real.term(),
                    real.leader(),
                    real.assigned(),
                    real.copies(),
                    false,
                    Topology.Shard.NO_SPLIT);
        }
    };

    private static volatile long unsplitNanos;

    private static SeededBug installed;

    abstract CompletableFuture<Void> commit(Replica replica, Effects effects);

    Topology topology(Topology real) {
        return real;
    }

    void install() {
        installed = this;
        installProvider();
    }

    /** Makes the service loader of the current thread find {@link Provider}. */
    static void installProvider() {
        ClassLoader loader =
                new ClassLoader(SeededBug.class.getClassLoader()) {
                    @Override
                    public Enumeration<URL> getResources(String name) throws IOException {
                        boolean isProvider = name.endsWith(ClusterProvider.class.getName());
                        return super.getResources(isProvider ? "seeded-bug-provider" : name);
                    }
                };
        Thread.currentThread().setContextClassLoader(loader);
    }

    /** Returns an object that passes all calls on, except those of the named methods. */
    private static <T> T intercept(
            Class<T> type, T target, Map<String, Function<Object, Object>> methods) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, arguments) -> {
                            try {
                                return switch (method.getName()) {
                                    case "equals" -> proxy == arguments[0];
                                    case String name when methods.containsKey(name) ->
                                            methods.get(name)
                                                    .apply(arguments == null ? null : arguments[0]);
                                    default -> method.invoke(target, arguments);
                                };
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        }));
    }

    /** The real provider, with the installed bug in each replica. */
    public static final class Provider implements ClusterProvider {
        private final ClusterProvider real =
                ServiceLoader.load(ClusterProvider.class, SeededBug.class.getClassLoader())
                        .findFirst()
                        .orElseThrow();
        private final Map<Replica, Replica> decorated = new ConcurrentHashMap<>();

        @Override
        public void warmUp(Path scratch) {}

        @Override
        public Optional<NodeAddress> recordedAddress(Path directory) {
            return real.recordedAddress(directory);
        }

        @Override
        public Cluster open(NodeSettings settings) {
            Cluster cluster = real.open(settings);
            Function<Object, Object> start =
                    observer -> {
                        cluster.start(decorate((Cluster.Observer) observer));
                        return null;
                    };
            return intercept(
                    Cluster.class,
                    cluster,
                    Map.of(
                            "start",
                            start,
                            "topology",
                            _ ->
                                    installed == null
                                            ? cluster.topology()
                                            : installed.topology(cluster.topology())));
        }

        private Cluster.Observer decorate(Cluster.Observer observer) {
            Function<Object, Object> attach =
                    replica -> {
                        observer.attach(decorate((Replica) replica));
                        return null;
                    };
            Function<Object, Object> detach =
                    replica -> observer.detach(decorate((Replica) replica));
            return intercept(
                    Cluster.Observer.class, observer, Map.of("attach", attach, "detach", detach));
        }

        private Replica decorate(Replica replica) {
            return decorated.computeIfAbsent(replica, Provider::newDecorator);
        }

        private static Replica newDecorator(Replica replica) {
            Function<Object, Object> commit =
                    effects ->
                            installed == null
                                    ? replica.commit((Effects) effects)
                                    : installed.commit(replica, (Effects) effects);
            // A load takes a while, so that faults find requests that are parked.
            LogKV store =
                    ColdStore.ifEnabled(replica.store(), () -> LockSupport.parkNanos(2_000_000));
            return intercept(
                    Replica.class,
                    replica,
                    Map.of(
                            "commit",
                            commit,
                            "store",
                            _ -> store,
                            "slots",
                            _ ->
                                    installed == PARENT_KEEPS_SLOTS && replica.shard() == 0
                                            ? null
                                            : replica.slots()));
        }
    }
}
