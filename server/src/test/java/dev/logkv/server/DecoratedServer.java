package dev.logkv.server;

import dev.logkv.LogKV;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Starts servers whose commits a test intercepts. */
public final class DecoratedServer {

    /** Takes the place of {@link Committer#commit}. */
    public interface Interceptor {
        CompletableFuture<Void> commit(Effects effects, Committer real);
    }

    private DecoratedServer() {}

    /**
     * Starts a server that ignores {@link Committer#writeDelayMillis}.
     *
     * @param bytesMax lowers {@link Committer#bytesMax}
     */
    public static LogKVServer start(
            LogKV store, ServerOptions options, long bytesMax, Interceptor interceptor) {
        return LogKVServer.start(
                store, options, real -> new Decorator(real, bytesMax, () -> true, interceptor));
    }

    /** Starts a server whose disk has room only while a condition holds. */
    public static LogKVServer startWithRoom(
            LogKV store, ServerOptions options, BooleanSupplier hasRoom) {
        return LogKVServer.start(
                store,
                options,
                real ->
                        new Decorator(
                                real,
                                Long.MAX_VALUE,
                                hasRoom,
                                (effects, _) -> real.commit(effects)));
    }

    /** Starts a server for a cluster. */
    public static LogKVServer start(Cluster cluster, ServerOptions options) {
        return LogKVServer.start(cluster, options);
    }

    /** Returns a store in memory that is ready to be a shard. */
    public static LogKV newShard() {
        LogKV store = LogKV.inMemory();
        LogKVServer.shardPreparer().accept(store);
        return store;
    }

    private record Decorator(
            Committer real, long lowerBytesMax, BooleanSupplier hasRoom, Interceptor interceptor)
            implements Committer {
        @Override
        public long bytesMax() {
            return Math.min(lowerBytesMax, real.bytesMax());
        }

        @Override
        public boolean hasRoomFor(long bytes) {
            return hasRoom.getAsBoolean() && real.hasRoomFor(bytes);
        }

        @Override
        public CompletableFuture<Void> commit(Effects effects) {
            return interceptor.commit(effects, real);
        }
    }
}
