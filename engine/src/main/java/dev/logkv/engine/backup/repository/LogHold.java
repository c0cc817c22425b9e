package dev.logkv.engine.backup.repository;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.retention.Hold;
import dev.logkv.engine.log.retention.Holds;
import dev.logkv.engine.tree.version.StoredManifest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/**
 * Manages the hold that retains a store's log for one repository, so that points in time between
 * two backups can be restored. The hold is optional. Engine threads only.
 */
public final class LogHold {
    /** The longest name of a hold, in bytes. */
    private static final int NAME_BYTES_MAX = 64;

    private final Source source;
    private final String name;

    /** Creates a handle on the hold, which need not exist. Each repository has its own. */
    LogHold(Source source) throws IOException {
        this.source = source;
        RepositoryPaths places = source.places();
        String repository =
                places.site() instanceof RepositorySite.Local(Path path)
                        ? places.fileSystem().realPath(path).toString()
                        : places.site().text();
        byte[] bytes = (Hold.BACKUP_PREFIX + repository).getBytes(StandardCharsets.UTF_8);
        name =
                Hold.BACKUP_PREFIX
                        + (bytes.length <= NAME_BYTES_MAX
                                ? repository
                                : UUID.nameUUIDFromBytes(bytes));
    }

    private boolean isThere() throws IOException {
        try (Directory directory = source.open()) {
            return new Holds(directory).names().contains(name);
        }
    }

    /** Returns the hold, or nothing if there is none or its file is corrupt. */
    private Optional<Hold> read() throws IOException {
        try (Directory directory = source.open()) {
            return Optional.ofNullable(isThere() ? new Holds(directory).read(name) : null);
        } catch (LogKVException.Corruption damaged) {
            return Optional.empty();
        }
    }

    /** Returns the hold's size limit, or 0 if there is no hold. */
    public long bytes() throws IOException {
        return read().map(Hold::bytesMax).orElse(0L);
    }

    /**
     * Starts retaining the log. An existing hold of the same branch keeps its position.
     *
     * @param bytesMax the maximum number of bytes retained
     */
    public void begin(long bytesMax) throws IOException {
        StoredManifest manifest = source.manifest();
        UUID branch = manifest.version().branch();
        LogPosition start = LogPosition.at(manifest.version().log());
        Optional<Hold> own =
                read().filter(hold -> !hold.isMarker() && hold.branch().equals(branch));
        put(
                own.orElse(Hold.create(name, manifest.storeId(), branch, start, source.millis())),
                bytesMax);
    }

    /**
     * Records the hold's limit in a marker, which retains nothing until {@link #begin} or the end
     * of the next backup. A store that is never backed up thus keeps no log. A limit of 0 does
     * nothing.
     */
    public void mark(long bytesMax) throws IOException {
        if (bytesMax > 0) {
            put(Hold.marker(name, source.manifest().storeId(), source.millis()), bytesMax);
        }
    }

    /** Turns a marker into a hold, and returns false if there is no marker. */
    public boolean activate() throws IOException {
        Optional<Hold> marker = read().filter(Hold::isMarker);
        if (marker.isPresent()) {
            begin(marker.orElseThrow().bytesMax());
        }
        return marker.isPresent();
    }

    /** Advances the hold, if there is one, to the end of a backup. */
    public void release(StoredBackup backup) throws IOException {
        if (isThere()) {
            Hold fresh =
                    Hold.create(
                            name,
                            backup.storeId(),
                            backup.version().branch(),
                            backup.end(),
                            source.millis());
            Hold present = read().orElse(fresh);
            put(
                    present.isMarker() ? fresh : present.movedTo(backup.end(), source.millis()),
                    present.bytesMax());
        }
    }

    /** Removes the hold. */
    public void end() throws IOException {
        if (isThere()) {
            try (Directory directory = openForWriting()) {
                new Holds(directory).drop(name);
            }
        }
    }

    private void put(Hold hold, long bytesMax) throws IOException {
        try (Directory directory = openForWriting()) {
            new Holds(directory).put(hold.withLimits(bytesMax, hold.ageMillisMax()));
        }
    }

    private Directory openForWriting() throws IOException {
        return source.places().fileSystem().openDirectory(source.path());
    }
}
