package dev.logkv.server.lane;

import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The committer of rounds without data, which succeed at once. */
final class NoData implements Committer {
    static final Committer COMMITTER = new NoData();

    @Override
    public long bytesMax() {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean hasRoomFor(long bytes) {
        return true;
    }

    @Override
    public CompletableFuture<@Nullable Void> commit(Effects effects) {
        if (!effects.buckets().isEmpty()) {
            throw new IllegalStateException("a round without a store has written");
        }
        return CompletableFuture.<@Nullable Void>completedFuture(null);
    }
}
