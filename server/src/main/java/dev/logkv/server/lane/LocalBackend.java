package dev.logkv.server.lane;

import dev.logkv.LogKV;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.node.Failures;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The backend of a lane that alone changes its data, so that a read needs no confirmation. */
public record LocalBackend(@Nullable LogKV store, Committer committer, Failures failures)
        implements Backend {

    /** Returns the backend of a home lane in a cluster, whose rounds succeed at once. */
    public static LocalBackend withoutData(Failures failures) {
        return new LocalBackend(null, new NoData(), failures);
    }

    @Override
    public long beginRound(long clockMillis, Runnable distrust) {
        return clockMillis;
    }

    @Override
    public boolean isFollower() {
        return false;
    }

    @Override
    public CompletableFuture<@Nullable Void> commit(Effects effects, boolean usedData) {
        return committer.commit(effects);
    }

    @Override
    public void afterFailure(Throwable failure, Runnable distrust, Runnable endRound) {
        endRound.run();
    }

    @Override
    public Function<Outbox.Dependence, String> errorsOf(Throwable failure) {
        String error = failures.ofCommit(failure);
        return _ -> error;
    }
}
