package dev.logkv.tests.crash;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory disk that loses unsynced data on power loss. It counts changes and syncs, and
 * injects one fault at a chosen count. After a failed sync, later syncs succeed without writing the
 * lost data.
 *
 * <p>It shares no code with the simulated file system, so that it is an independent check. Not
 * thread-safe.
 */
final class LossyDisk {

    /** The fault to inject. */
    enum Fault {
        /** Power is lost before the n-th change. */
        POWER,

        /** The n-th sync of a file or directory fails. */
        SYNC,

        /**
         * The n-th sync fails, and power is lost before the second change after it. That is just
         * after a retry of the sync, and before the lost data is rewritten for another reason.
         */
        SYNC_THEN_POWER;

        boolean isOfSync() {
            return this != POWER;
        }
    }

    private static final int NEVER = Integer.MAX_VALUE;

    private final LossyDirectory root = new LossyDirectory();
    private final Fault fault;
    private final int nth;
    private final @Nullable RandomGenerator random;

    /** The number of the change before which power is lost. */
    private int lastChange;

    private int changes;
    private int syncs;
    private @Nullable Map<String, byte[]> survivors;

    /**
     * Creates an empty disk.
     *
     * @param fault the fault to inject
     * @param nth the number of the change or sync at which it occurs, from 1
     * @param seed selects the unsynced changes that survive a power loss; 0 for none
     */
    LossyDisk(Fault fault, int nth, long seed) {
        this.fault = fault;
        this.nth = nth;
        this.lastChange = fault == Fault.POWER ? nth : NEVER;
        this.random = seed == 0 ? null : new SplittableRandom(seed);
    }

    LossyDirectory root() {
        return root;
    }

    int changes() {
        return changes;
    }

    int syncs() {
        return syncs;
    }

    /**
     * Counts a change. Must be called before every change.
     *
     * @throws IOException if the power is off
     */
    void beforeChange() throws IOException {
        changes++;
        if (changes == lastChange) {
            losePower();
        }
        if (survivors != null) {
            throw new IOException("no power");
        }
    }

    /**
     * Makes a file's contents or a directory's entries durable.
     *
     * @throws IOException if the sync fails; the next sync succeeds, but does not write the data of
     *     this one
     */
    void sync(LossyNode node) throws IOException {
        beforeChange();
        syncs++;
        boolean fails = fault.isOfSync() && syncs == nth;
        switch (node) {
            case LossyFile file when fails -> file.failSync();
            case LossyFile file -> file.sync();
            case LossyDirectory directory when fails -> directory.failSync();
            case LossyDirectory directory -> directory.sync();
        }
        if (fails) {
            lastChange = fault == Fault.SYNC ? NEVER : changes + 2;
            throw new IOException("a sync fails");
        }
    }

    /** Cuts the power, if it is still on. All later changes fail. */
    void losePower() {
        if (survivors == null) {
            survivors = new TreeMap<>();
            keep("", root, survivors);
        }
    }

    private void keep(String path, LossyDirectory directory, Map<String, byte[]> left) {
        directory
                .survivors(random)
                .forEach((name, node) -> {
                    switch (node) {
                        case LossyDirectory below -> keep(path + name + "/", below, left);
                        case LossyFile file ->
                                left.put(path + name, file.survivors(random).clone());
                    }
                });
    }

    /** Returns the files that survived the power loss, by path. */
    Map<String, byte[]> survivors() {
        if (survivors == null) {
            throw new IllegalStateException("the power is on");
        }
        return survivors;
    }

    /** Writes the files that survived the power loss to a real directory. */
    void copySurvivors(Path target) throws IOException {
        for (Map.Entry<String, byte[]> file : survivors().entrySet()) {
            Path path = target.resolve(file.getKey());
            Files.createDirectories(requireNonNull(path.getParent()));
            Files.write(path, file.getValue());
        }
    }
}
