package dev.logkv.engine.backup;

import dev.logkv.LogKVException;
import dev.logkv.engine.copy.StoredState;
import dev.logkv.engine.version.StoreIds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Distinguishes a copy of a store, such as a staging copy, from its successor. A successor is a
 * restored store whose original has not been written to since the restore. Engine threads only.
 *
 * @param location the location of the store being checked
 * @param storeId its store id
 * @param branch its branch id
 */
record CopyCheck(RepositoryPaths places, Location location, UUID storeId, UUID branch) {

    /**
     * Checks the backup that a restore chose by default.
     *
     * @throws IllegalArgumentException if it is the backup of a copy, and the original has earlier
     *     backups
     */
    static void checkDefault(
            RepositoryPaths places, RepositoryListing contents, StoredBackup chosen) {
        List<Series> all = Series.all(contents.backups());
        List<Series> earlier =
                all.stream().takeWhile(series -> !series.backups().contains(chosen)).toList();
        Series own = all.get(earlier.size());
        StoredBackup first = own.backups().getFirst();
        CopyCheck check =
                new CopyCheck(places, own.location(), first.storeId(), first.version().branch());
        for (Series series : earlier) {
            StoredBackup original = series.newest();
            if (original.number() > own.first() || check.isCopyOf(original)) {
                throw new IllegalArgumentException(
                        ("the store to restore is ambiguous: %s may belong to a copy,"
                                        + " and the original's newest is %s. Restore a backup by its"
                                        + " number, or choose a timeline with --line (Backup.inLine)."
                                        + " If the copy has replaced the original, back it up once with"
                                        + " --adopt (Backup.adopting)")
                                .formatted(text(chosen, contents), text(original, contents)));
            }
        }
    }

    private static String text(StoredBackup backup, RepositoryListing contents) {
        Location source = backup.lineage().location();
        return "backup %s (timeline %s%s)"
                .formatted(
                        backup.number(),
                        contents.timeline(backup).line(),
                        source.isKnown() ? ", " + source.text() : "");
    }

    /** Returns false for format version 1, which records too little to decide. */
    private boolean isCopyOf(StoredBackup original) {
        Location source = original.lineage().location();
        return source.isKnown()
                && (!succeeds(original.version().branch(), original.lastMillis())
                        || hasOriginalAt(source));
    }

    /** Returns whether the store is a copy of one that still exists at another location. */
    boolean hasOriginalAt(Location original) {
        return hasStore(
                original,
                other ->
                        StoreIds.areRelated(other.storeId(), storeId)
                                && !succeeds(other.branch(), other.lastMillis()));
    }

    private boolean succeeds(UUID otherBranch, long lastWriteMillis) {
        return !otherBranch.equals(branch)
                && lastWriteMillis <= StoreIds.restoredMillis(branch).orElse(Long.MIN_VALUE);
    }

    /** Returns whether another directory contains a readable store that matches a predicate. */
    boolean hasStore(Location other, Predicate<StoredState> test) {
        if (!other.isKnown()) {
            return false;
        }
        try {
            Path path = places.parse(other.path());
            if (places.fileSystem().realPath(path).toString().equals(location.path())) {
                return false; // the same store, perhaps through a link left by a move
            }
            places.checkSource(path);
            try (StoredState found = StoredState.open(places.fileSystem(), path, 0)) {
                return test.test(found);
            }
        } catch (IOException | LogKVException | IllegalArgumentException missing) {
            return false;
        }
    }
}
