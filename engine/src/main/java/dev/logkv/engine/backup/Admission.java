package dev.logkv.engine.backup;

import dev.logkv.LogKVException;
import dev.logkv.engine.copy.StoredState;
import dev.logkv.engine.version.StoreIds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a store may be backed up into a repository, and to which {@link Series} and
 * {@link Timeline} the backup belongs. A store that can neither be recognized nor be seen beside
 * its original begins a series of its own. Engine threads only.
 */
final class Admission {

    private final Places places;
    private final Path store;
    private final StoredState state;
    private final Contents contents;
    private final Location location;

    Admission(Places places, Path store, StoredState state, Contents contents) throws IOException {
        this.places = places;
        this.store = store;
        this.state = state;
        this.contents = contents;
        this.location = Location.of(places.fileSystem(), store);
    }

    /**
     * An admitted store.
     *
     * @param lineage of its next backup
     * @param previous the backup that this one continues, or null if it begins a timeline
     */
    record Admitted(Lineage lineage, @Nullable StoredBackup previous) {}

    /**
     * Admits the store.
     *
     * @throws IllegalArgumentException if it is another store, or a copy beside its original
     */
    Admitted decide() throws IOException {
        checkRelated();
        if (places.isAdopting()) {
            return admitted(contents.nextNumber(), true, contents.backups());
        }
        List<Series> all = Series.all(contents.backups()).reversed();
        Series own = ownSeries(all);
        if (own != null) {
            return admitted(own.first(), own.newest().lineage().isAdopting(), own.backups());
        }
        for (Series series : all) {
            checkNoCopyOf(series.location());
        }
        return admitted(contents.nextNumber(), false, List.of());
    }

    private void checkRelated() {
        if (contents.backups().isEmpty()) {
            return;
        }
        UUID known = contents.backups().getLast().storeId();
        if (!StoreIds.areRelated(known, state.storeId())) {
            throw new IllegalArgumentException(
                    "%s has backups of another store, %s, and %s is %s: use another directory"
                            .formatted(places.path(), known, store, state.storeId()));
        }
    }

    private @Nullable Series ownSeries(List<Series> all) throws IOException {
        for (Series series : all) {
            if (series.location().isSamePlace(location)) {
                return series;
            }
        }
        for (Series series : all) {
            if (isMoved(series)) {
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
        return !before.isKnown()
                || (before.host().equals(location.host())
                        && (continuity == Continuity.PROVEN || before.inode() == location.inode())
                        && !hasStore(before, series.newest()::isOf));
    }

    /** A restored store is a successor, not a copy, if its original was not written since. */
    private void checkNoCopyOf(Location original) {
        long restoredMillis = StoreIds.restoredMillis(state.branch()).orElse(Long.MIN_VALUE);
        if (hasStore(
                original,
                other ->
                        StoreIds.areRelated(other.storeId(), state.storeId())
                                && (other.branch().equals(state.branch())
                                        || other.lastMillis() > restoredMillis))) {
            throw new IllegalArgumentException(
                    ("%s has backups of another store, %s, and %s is a copy of it: use another"
                                    + " directory. If the copy replaces that store, back it up once with"
                                    + " --adopt (Backup.adopting)")
                            .formatted(places.path(), original.path(), store));
        }
    }

    /** Returns whether another directory has a readable store that passes a test. */
    private boolean hasStore(Location other, Predicate<StoredState> test) {
        if (!other.isKnown()) {
            return false;
        }
        try {
            Path path = store.getFileSystem().getPath(other.path());
            if (places.fileSystem().realPath(path).toString().equals(location.path())) {
                return false; // this store, perhaps through a link that a move has left
            }
            places.checkSource(path);
            try (StoredState found = StoredState.open(places.fileSystem(), path, 0)) {
                return test.test(found);
            }
        } catch (IOException | LogKVException | IllegalArgumentException missing) {
            return false;
        }
    }

    private Admitted admitted(long series, boolean isAdopting, List<StoredBackup> own)
            throws IOException {
        StoredBackup previous =
                own.reversed().stream()
                        .filter(backup -> backup.isOf(state))
                        .findFirst()
                        .orElse(null);
        if (previous == null || Continuity.of(previous, state) == Continuity.BROKEN) {
            return new Admitted(new Lineage(location, series, isAdopting, newFork()), null);
        }
        return new Admitted(
                new Lineage(location, series, isAdopting, contents.timeline(previous).fork()),
                previous);
    }

    private Lineage.Fork newFork() {
        OptionalLong restored = StoreIds.restoredMillis(state.branch());
        return restored.isPresent()
                        && contents.backups().stream().noneMatch(backup -> backup.isOf(state))
                ? new Lineage.Fork(contents.nextNumber(), restored.getAsLong(), true)
                : Lineage.Fork.after(contents.nextNumber(), contents.backups());
    }
}
