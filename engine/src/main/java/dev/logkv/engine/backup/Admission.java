package dev.logkv.engine.backup;

import dev.logkv.engine.copy.StoredState;
import dev.logkv.engine.version.StoreIds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a store may be backed up into a repository, and which {@link Series} and {@link
 * Timeline} the backup belongs to. A related store starts a new series if it matches no existing
 * one and its original cannot be found. The rules are in docs/format/backup.md. Engine threads
 * only.
 */
final class Admission {

    private final RepositoryPaths places;
    private final Path store;
    private final StoredState state;
    private final RepositoryListing contents;
    private final Location location;
    private final CopyCheck copies;

    Admission(RepositoryPaths places, Path store, StoredState state, RepositoryListing contents)
            throws IOException {
        this.places = places;
        this.store = store;
        this.state = state;
        this.contents = contents;
        this.location = Location.of(places.fileSystem(), store);
        this.copies = new CopyCheck(places, location, state.storeId(), state.branch());
    }

    /**
     * The result of admitting a store.
     *
     * @param lineage the lineage of its next backup
     * @param previous the backup that the next one continues, or null if it starts a timeline
     */
    record Admitted(Lineage lineage, @Nullable StoredBackup previous) {

        /** Returns whether the store starts a new series alongside existing ones. */
        boolean isNewCopy(RepositoryListing contents) {
            return !contents.backups().isEmpty()
                    && !lineage.isAdopting()
                    && lineage.series() == contents.nextNumber();
        }
    }

    /**
     * Admits the store.
     *
     * @throws IllegalArgumentException if it is an unrelated store, or a copy whose original still
     *     exists
     */
    Admitted decide() throws IOException {
        checkRelated();
        if (places.isAdopting()) {
            return admitted(contents.nextNumber(), true, contents.backups());
        }
        List<Series> all =
                Series.all(contents.backups()).reversed().stream()
                        .filter(series -> !hasLeft(series))
                        .toList();
        Series own = ownSeries(all);
        if (own != null) {
            return admitted(own.first(), own.newest().lineage().isAdopting(), own.backups());
        }
        for (Series series : all) {
            checkNoCopyOf(series.location());
        }
        return admitted(contents.nextNumber(), false, List.of());
    }

    /** Admits the current state of a store; see {@link #decide}. */
    static Admitted of(
            RepositoryPaths places, Path store, RepositoryListing contents, long nowMillis)
            throws IOException {
        try (StoredState state = StoredState.open(places.fileSystem(), store, nowMillis)) {
            return new Admission(places, store, state, contents).decide();
        }
    }

    /** Checks that the backups are of this store, or of a copy of it. */
    void checkRelated() {
        if (contents.backups().isEmpty() || places.role() != null) {
            return;
        }
        UUID known = contents.backups().getLast().storeId();
        if (!StoreIds.areRelated(known, state.storeId())) {
            throw new IllegalArgumentException(
                    ("%s has backups of another store, %s, but %s has the id %s: use"
                                    + " another directory")
                            .formatted(places.site().text(), known, store, state.storeId()));
        }
    }

    private @Nullable Series ownSeries(List<Series> all) throws IOException {
        for (Series series : all) {
            if (series.location().isSamePlace(location)) {
                return series;
            }
        }
        for (Series series : all) {
            if (isMoved(series) || isNextCheckpoint(series)) {
                return series;
            }
        }
        return null;
    }

    /** Returns whether this is the store of a series that records another location, or none. */
    private boolean isMoved(Series series) throws IOException {
        Continuity continuity = Continuity.of(series.newest(), state);
        Location before = series.location();
        if (continuity == Continuity.BROKEN) {
            return false;
        }
        if (!before.isKnown()) {
            return true;
        }
        if (before.mayBeSameVolume(location)) {
            return !series.newest().lineage().isHostFixed(); // otherwise it may be a cloned disk
        }
        return before.host().equals(location.host())
                && (continuity == Continuity.PROVEN || before.inode() == location.inode())
                && !copies.hasStore(
                        before, other -> StoreIds.areRelated(other.storeId(), state.storeId()));
    }

    /** Unmodified checkpoints count as states of their source, regardless of their paths. */
    private boolean isNextCheckpoint(Series series) {
        StoredBackup last = series.newest();
        return series.location().host().equals(location.host())
                && last.sequence() < state.nextSequence()
                && last.isUnchangedCheckpoint()
                && StoreIds.isUnchangedCheckpoint(state.branch(), state.nextSequence())
                && StoreIds.haveSameSource(last.version().branch(), state.branch());
    }

    /**
     * A checkpoint leaves a series of checkpoints with its first write, and counts as a separate
     * store.
     */
    private boolean hasLeft(Series series) {
        StoredBackup last = series.newest();
        return last.isOf(state)
                && last.isUnchangedCheckpoint()
                && last.sequence() + 1 < state.nextSequence()
                && series.backups().stream()
                        .anyMatch(other -> !other.isOf(state) && other.isUnchangedCheckpoint())
                && series.first() != last.number();
    }

    private void checkNoCopyOf(Location original) {
        if (copies.hasOriginalAt(original)) {
            throw new IllegalArgumentException(
                    ("%s has backups of another store, %s, and %s is a copy of it: use another"
                                    + " directory. If the copy replaces that store, back it up once with"
                                    + " --adopt (Backup.adopting)")
                            .formatted(places.site().text(), original.path(), store));
        }
    }

    private Admitted admitted(long series, boolean isAdopting, List<StoredBackup> own)
            throws IOException {
        StoredBackup previous =
                own.reversed().stream()
                        .filter(backup -> backup.isOf(state))
                        .findFirst()
                        .orElse(null);
        if (previous != null
                && (hasLedBefore(previous)
                        || Continuity.of(previous, state) == Continuity.BROKEN)) {
            previous = null;
        }
        Lineage.Fork fork = previous == null ? newFork() : contents.timeline(previous).fork();
        int line = previous == null ? contents.nextLine() : contents.timeline(previous).line();
        boolean isHostFixed =
                !own.isEmpty() && own.getLast().lineage().location().host().equals(location.host());
        return new Admitted(
                new Lineage(location, series, isAdopting, fork, line, isHostFixed), previous);
    }

    /** A replica that leads again starts a new timeline, so that only one is in use at any time. */
    private boolean hasLedBefore(StoredBackup previous) {
        return places.role() != null && previous.number() != contents.backups().getLast().number();
    }

    private Lineage.Fork newFork() {
        OptionalLong restored = StoreIds.restoredMillis(state.branch());
        return restored.isPresent()
                        && places.role() == null
                        && contents.backups().stream().noneMatch(backup -> backup.isOf(state))
                ? new Lineage.Fork(contents.nextNumber(), restored.getAsLong(), true)
                : Lineage.Fork.after(contents.nextNumber(), contents.backups());
    }
}
