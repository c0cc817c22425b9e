package dev.logkv.engine.typed.bucket;

import dev.logkv.Index;
import dev.logkv.Load;
import dev.logkv.ProgressListener;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Runs the long operations that change a bucket's indexes: an open, a build, a bulk load and the
 * trial (dry run) of a migration. The change lock serializes these operations. Readers and typed
 * writers never take it, and it is taken before the metadata lock. Thread-safe.
 */
final class IndexLifecycle {

    final StoredBucket bucket;
    final BucketIndexes indexes;
    final ChangeLock changeLock = new ChangeLock();
    private final Host host;

    IndexLifecycle(StoredBucket bucket) {
        this.bucket = bucket;
        this.host = bucket.host();
        this.indexes = new BucketIndexes(bucket);
    }

    /** Activates the indexes of a new handle, and builds those that are not deferred. */
    <V> List<IndexTrust> declare(
            RecordCodecs<?, V> codecs, List<? extends Index<? super V, ?>> given) {
        List<IndexTrust> declared =
                given.stream()
                        .map(index -> new IndexTrust(bucket, new IndexDeclaration(codecs, index)))
                        .toList();
        // A read-only store cannot build indexes. Only check them, so that queries know whether to
        // trust them.
        if (host.isForReading()) {
            declared.forEach(
                    index -> index.atOpen(bucket.row(index.declared.name(), types -> types)));
        } else if (!declared.isEmpty() && !indexes.tryTakeOver(declared)) {
            changeLock.run(() -> {
                if (!codecs.isTrial()) {
                    // Check again: a migration may have run while this thread waited for
                    // the lock.
                    codecs.check(bucket.history());
                }
                activateAndBuild(declared);
            });
        }
        return declared;
    }

    private void activateAndBuild(List<IndexTrust> declared) {
        assert changeLock.isHeld();
        List<String> before = indexes.layout().names();
        List<String> immediate =
                declared.stream()
                        .map(each -> each.declared.index())
                        .filter(index -> !index.isDeferred())
                        .map(Index::name)
                        .toList();
        try {
            indexes.activate(declared);
            build(immediate, ProgressListener.NONE);
        } catch (RuntimeException | Error e) {
            recover(e, () -> indexes.deactivateUnbuilt(before));
            throw e;
        }
    }

    /** Discards the entries of all active indexes, and builds them again. */
    void rebuild(ProgressListener progress) {
        bucket.checkWritable();
        changeLock.run(() -> indexes.resetAll(host.token()));
        build(progress);
    }

    /** Builds all active indexes that are not built. */
    void build(ProgressListener progress) {
        bucket.checkWritable();
        build(changeLock.call(() -> indexes.layout().names()), progress);
    }

    /**
     * Builds the named indexes. The lock is taken for each step, so that the listener runs outside
     * it and may wait for other threads. If another thread has replaced or finished one of the
     * indexes between two steps, the build is planned again.
     */
    private void build(List<String> names, ProgressListener progress) {
        while (true) {
            List<ActiveIndex> unbuilt = changeLock.call(() -> indexes.prepareBuild(names));
            if (unbuilt.isEmpty()) {
                return;
            }
            var build = new IndexBuild(bucket, unbuilt);
            do {
                build.report(progress);
                if (build.isDone()) {
                    return;
                }
            } while (changeLock.call(() -> tryStep(build, unbuilt)));
        }
    }

    private boolean tryStep(IndexBuild build, List<ActiveIndex> unbuilt) {
        if (!indexes.layout().isBuilding(unbuilt)) {
            return false;
        }
        build.step();
        if (build.isDone()) {
            indexes.markBuilt(unbuilt);
        }
        return true;
    }

    /** Runs a bulk load, and rebuilds all indexes. The source runs outside the lock. */
    long load(RecordCodecs<?, ?> codecs, Consumer<Load> source) {
        bucket.checkWritable();
        List<ActiveIndex> unique =
                indexes.forLoad().stream().filter(active -> active.row().isUnique()).toList();
        Consumer<Load> checked =
                load -> {
                    try (var check = new LoadCheck(bucket, unique, load)) {
                        source.accept(check);
                        check.finish();
                    }
                };
        long count =
                host.load(
                        bucket.writable(),
                        unique.isEmpty() ? source : checked,
                        install -> changeLock.call(() -> install(codecs, install)));
        build(ProgressListener.NONE);
        return count;
    }

    private long install(RecordCodecs<?, ?> codecs, LongSupplier install) {
        codecs.check(bucket.history()); // a migration may have run while the source was read
        indexes.forLoad(); // drops the undeclared indexes
        try {
            indexes.resetAll(Host.NO_TOKEN); // the loaded records bypass the indexes
            return install.getAsLong();
        } catch (RuntimeException e) {
            recover(e, () -> build(ProgressListener.NONE));
            throw e;
        }
    }

    /**
     * Runs a migration's trial, and then records that the migration has begun. During the trial,
     * operations on the bucket's existing handles throw. If the trial fails, those handles work
     * again, with their indexes.
     */
    void tryMigration(History begun, Runnable trial) {
        assert changeLock.isHeld();
        List<IndexTrust> before =
                indexes.layout().indexes().stream()
                        .map(active -> new IndexTrust(bucket, active.declared()))
                        .toList();
        try {
            bucket.announce(begun);
            trial.run();
            bucket.record(begun);
        } catch (RuntimeException | Error e) {
            recover(e, () -> restore(before));
            recover(e, bucket::reload);
            throw e;
        }
        indexes.deactivateAll(); // the old indexes' codecs cannot read the migrated records
    }

    private void restore(List<IndexTrust> before) {
        indexes.deactivateAll();
        if (before.isEmpty()) {
            indexes.deactivateUnbuilt(List.of());
        } else {
            activateAndBuild(before);
        }
    }

    /** Runs a cleanup after a failure, without hiding that failure. */
    private static void recover(Throwable failure, Runnable cleanup) {
        try {
            cleanup.run();
        } catch (RuntimeException e) {
            failure.addSuppressed(e);
        }
    }
}
