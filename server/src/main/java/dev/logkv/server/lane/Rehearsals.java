package dev.logkv.server.lane;

import dev.logkv.LogKV;
import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.storage.Overlay;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Creates the reads that {@link Loaders} run for one lane. A rehearsal runs a handler on a private
 * keyspace over a snapshot, and discards its writes, events and reply. What remains is the data
 * that it has brought into memory.
 *
 * <p>Rehearsals run in parallel, so each gets a small memory budget. If the rehearsal after a cache
 * miss exceeds that budget, it runs again with a large budget, which only a few rehearsals may use
 * at a time.
 */
final class Rehearsals {
    /** A rehearsal may read one entry per this many bytes of its budget, which bounds its time. */
    private static final int BYTES_PER_READ = 64;

    private static final int SMALL_BYTES_MIN = 16 << 10;

    private final Keyspace keyspace;
    private final Backend backend;
    private final Loaders loaders;
    private final int smallBytes;
    private final int largeBytes;

    Rehearsals(Keyspace keyspace, Backend backend, Loaders loaders, int commandBytesMax) {
        this.keyspace = keyspace;
        this.backend = backend;
        this.loaders = loaders;
        smallBytes = Math.max(commandBytesMax / (2 * Loaders.THREADS_MAX), SMALL_BYTES_MIN);
        largeBytes = Math.max(commandBytesMax / (2 * Loaders.LARGE_MAX), smallBytes);
    }

    /** Returns the rehearsal of a command that has not run yet, limited to the small budget. */
    Runnable ahead(Step step) {
        Rehearsal rehearsal = prepare((own, reply) -> step.run(own, reply, null));
        return () -> rehearsal.fits(smallBytes);
    }

    /**
     * Returns the rehearsal of a command that has missed the cache. The missed block is loaded
     * first, because the rehearsal does not see uncommitted writes, and so might not reach that
     * block.
     *
     * @param onTooLarge runs if the rehearsal exceeds even the large budget
     */
    Runnable after(CacheMiss miss, Step step, Runnable onTooLarge) {
        return after(miss, prepare((own, reply) -> step.run(own, reply, null)), onTooLarge);
    }

    /** Returns the rehearsal of an internal task, such as expiry, that has missed the cache. */
    Runnable after(CacheMiss miss, Consumer<Keyspace> work) {
        return after(miss, prepare((own, _) -> work.accept(own)), () -> {});
    }

    private Runnable after(CacheMiss miss, Rehearsal rehearsal, Runnable onTooLarge) {
        return () -> {
            miss.load();
            if (!rehearsal.fits(smallBytes)) {
                loaders.runLarge(() -> {
                    if (!rehearsal.fits(largeBytes)) {
                        onTooLarge.run();
                    }
                });
            }
        };
    }

    private Rehearsal prepare(BiConsumer<Keyspace, ReplyBuffer> work) {
        return new Rehearsal(backend.store(), keyspace.fork(keyspace.ranks().forRehearsal()), work);
    }

    private record Rehearsal(
            @Nullable LogKV store,
            Function<Overlay, Keyspace> fork,
            BiConsumer<Keyspace, ReplyBuffer> work) {
        /** Runs the work, and returns whether it has stayed within a limit. */
        boolean fits(int bytesMax) {
            var overlay = new Overlay(store, bytesMax, bytesMax);
            overlay.isolateRound();
            overlay.budget().limitReads(bytesMax / BYTES_PER_READ);
            overlay.begin();
            try {
                work.accept(fork.apply(overlay), new ReplyBuffer(bytesMax));
                return true;
            } catch (CommandException e) {
                return !e.abortsTransaction();
            } finally {
                overlay.drain();
            }
        }
    }
}
