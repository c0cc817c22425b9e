package dev.logkv.server.lane;

import dev.logkv.CacheMiss;
import dev.logkv.CacheOnly;
import dev.logkv.LogKV;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.node.Failures;
import dev.logkv.server.rank.RankIndex;
import dev.logkv.server.rank.RankView;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.storage.Overlay;
import java.io.Serial;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The backend of the lane that serves reads while a standalone server's command commits in parts.
 * It is a follower of the data as it was before that command, so these reads take effect before it.
 *
 * @param writer the lane that runs the command
 */
public record EarlierState(Lane writer, @Nullable LogKV store) implements Backend {

    /**
     * Parks a read until the large command has ended, because only the writer's lane builds rank
     * trees.
     */
    static final class NeedsWriter extends CacheMiss {
        @Serial private static final long serialVersionUID = 1;

        @Override
        public void load() {}
    }

    @Override
    public boolean ownsStore() {
        return false;
    }

    /** At a later time, a key could expire for a read that the command then keeps. */
    @Override
    public long beginRound(long clockMillis, Runnable distrust) {
        return writer.workspace().keyspace().now();
    }

    @Override
    public long advanceRound(long millis) {
        return writer.workspace().keyspace().now();
    }

    @Override
    public boolean isFollower() {
        return true;
    }

    /** Once the command has ended, the round only passes its requests back to the writer. */
    @Override
    public void isolate(Overlay overlay) {
        Overlay earlier = writer.earlierState();
        if (earlier != null) {
            overlay.isolateRound(earlier);
        }
    }

    @Override
    public RankView beginRankRound(RankIndex own) {
        return writer.workspace()
                .ranks()
                .beforeRound(
                        () -> {
                            if (CacheOnly.isActive()) {
                                throw new NeedsWriter();
                            }
                        });
    }

    /** Runs an action once the large command has ended, and returns what cancels that. */
    Runnable afterCommand(Runnable action) {
        var isCancelled = new AtomicBoolean();
        writer.whenOnLoop(
                () ->
                        writer.workspace()
                                .loop()
                                .execute(
                                        () -> {
                                            if (!isCancelled.get()) {
                                                action.run();
                                            }
                                        }));
        return () -> isCancelled.set(true);
    }

    @Override
    public boolean runsOnThread(Run request, ClientSession session, SlotRange slots) {
        return false;
    }

    @Override
    public Function<Outbox.Dependence, String> errorsOf(Throwable failure, Failures failures) {
        return _ -> Failures.reply(failure);
    }
}
