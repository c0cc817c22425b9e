package dev.logkv.server.lane;

import dev.logkv.LogKV;
import dev.logkv.engine.serving.CacheOnly;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.node.Failures;
import dev.logkv.server.rank.RankIndex;
import dev.logkv.server.rank.RankView;
import dev.logkv.server.spi.Postponed;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.storage.Overlay;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The backend of a standalone server's second lane, which serves reads while the main lane runs a
 * command too large for one commit. It reads a snapshot from before the large command, so its reads
 * are ordered before that command.
 *
 * @param writer the lane that runs the large command
 */
public record EarlierState(Lane writer, @Nullable LogKV store) implements Backend {

    @Override
    public boolean ownsStore() {
        return false;
    }

    /**
     * Returns the writer's time. With a later time, a read could see a key as expired that the
     * large command still treats as live.
     */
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

    /**
     * Makes the round read the snapshot from before the large command. Once that command has ended,
     * no snapshot is needed: the round only passes its requests back to the writer.
     */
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
                .beforeRound(() -> {
                    if (CacheOnly.isActive()) {
                        // Only the writer's lane builds rank trees.
                        throw new Postponed(Postponed.Reason.LARGE_COMMAND);
                    }
                });
    }

    /** Runs an action on the event loop once the large command has ended. */
    void afterCommand(Runnable action) {
        writer.whenOnLoop(() -> writer.workspace().loop().execute(action));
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
