package dev.logkv.server.lane;

import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.engine.serving.CacheOnly;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.search.index.Catalog;
import dev.logkv.server.spi.Effects;
import java.util.List;

/**
 * Indexes the keys that existed before a search index, and encodes its vectors, one step per sweep.
 * The position is stored with each step, so any leader continues the build. A step that misses the
 * cache is rehearsed on a loader thread, as in {@link ExpirySweep}.
 */
final class IndexBuilds implements Chore {
    /** After this many rehearsals without progress, a step blocks on its disk reads. */
    private static final int FUTILE_STEPS_MAX = 4;

    private static final long RETRY_MILLIS = 1000;

    /** The disk space that a step needs, unless a document is very large. */
    private static final long STEP_BYTES = 256 << 10;

    private final Workspace work;
    private final Keyspace keyspace;
    private boolean hasLoaded;
    private boolean isReading;
    private int futileSteps;
    private long failedMillis;

    IndexBuilds(Workspace work) {
        this.work = work;
        keyspace = work.keyspace();
    }

    /** Loads the definitions once, so that no command waits for them. */
    @Override
    public void beginRound(Dispatcher dispatcher) {
        if (!hasLoaded && keyspace.overlay().hasStore()) {
            hasLoaded = true;
            CacheOnly.suspend(() -> dispatcher.runInternal(() -> keyspace.indexes().of(0)));
        }
    }

    @Override
    public boolean count(Effects effects) {
        return keyspace.indexes().isPending();
    }

    @Override
    public boolean sweep(Dispatcher dispatcher) {
        if (isReading
                || !keyspace.overlay().hasStore()
                || Math.abs(keyspace.now() - failedMillis) < RETRY_MILLIS) {
            return false;
        }
        boolean[] hasStepped = {false};
        Runnable step =
                () -> {
                    if (!dispatcher.runInternal(() -> hasStepped[0] = step())) {
                        failedMillis = keyspace.now();
                    }
                };
        try {
            if (futileSteps < FUTILE_STEPS_MAX) {
                step.run();
            } else {
                work.parking().readInline(step);
            }
            futileSteps = 0;
        } catch (CacheMiss miss) {
            futileSteps++;
            isReading = true;
            Runnable read = work.rehearsals().after(miss, Catalog::buildSome);
            work.loaders().add(new Loaders.Load(List.of(read), this::endLoad));
        }
        return hasStepped[0];
    }

    private boolean step() {
        if (!Catalog.hasBuilds(keyspace)
                || !work.backend()
                        .committer()
                        .hasRoomFor(keyspace.overlay().bytes() + STEP_BYTES)) {
            return false;
        }
        Catalog.buildSome(keyspace);
        keyspace.overlay().markGrowing();
        return true;
    }

    private void endLoad() {
        isReading = false;
        work.lane().scheduleSweep();
    }
}
