package dev.logkv.engine.backup.repository;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.retention.Hold;
import dev.logkv.engine.log.retention.Holds;
import dev.logkv.engine.tree.version.LiveManifest;
import dev.logkv.engine.tree.version.StoredManifest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Manages the hold that retains a store's log for one repository, so that points in time between
 * two backups can be restored. The hold is optional. Engine threads only.
 */
public final class LogHold {

    /** The longest name of a hold, in bytes. */
    private static final int NAME_BYTES_MAX = 64;

    private final FileSystem fileSystem;
    private final Path store;
    private final String name;

    /**
     * Creates a handle on the hold, which need not exist.
     *
     * @param repository the repository's path or URL; each repository has its own hold
     */
    LogHold(FileSystem fileSystem, Path store, String repository) {
        this.fileSystem = fileSystem;
        this.store = store;
        this.name = name(repository);
    }

    private static String name(String repository) {
        String readable = Hold.BACKUP_PREFIX + repository;
        byte[] bytes = readable.getBytes(StandardCharsets.UTF_8);
        return bytes.length <= NAME_BYTES_MAX
                ? readable
                : Hold.BACKUP_PREFIX + UUID.nameUUIDFromBytes(bytes);
    }

    private boolean isThere() throws IOException {
        try (Directory directory = fileSystem.openDirectoryForReading(store)) {
            return new Holds(directory).names().contains(name);
        }
    }

    /** Returns the hold's size limit, or 0 if there is no hold. */
    public long bytes() throws IOException {
        Hold present = present();
        return present == null ? 0 : present.bytesMax();
    }

    private @Nullable Hold present() throws IOException {
        try (Directory directory = fileSystem.openDirectoryForReading(store)) {
            Holds holds = new Holds(directory);
            return holds.names().contains(name) ? read(holds) : null;
        }
    }

    /** Returns the hold, or null if there is none or its file is corrupt. */
    private @Nullable Hold read(Holds holds) throws IOException {
        try {
            return holds.read(name);
        } catch (LogKVException.Corruption damaged) {
            return null;
        }
    }

    /**
     * Starts retaining the log. An existing hold of the same branch keeps its position.
     *
     * @param bytesMax the maximum number of bytes retained
     */
    public void begin(long bytesMax, long nowMillis) throws IOException {
        try (Directory directory = fileSystem.openDirectory(store)) {
            Holds holds = new Holds(directory);
            Hold present = read(holds);
            StoredManifest manifest = LiveManifest.read(directory, found -> found);
            UUID branch = manifest.version().branch();
            Hold hold =
                    present != null && !present.isMarker() && present.branch().equals(branch)
                            ? present
                            : Hold.create(
                                    name,
                                    manifest.storeId(),
                                    branch,
                                    LogPosition.at(manifest.version().log()),
                                    nowMillis);
            holds.put(hold.withLimits(bytesMax, hold.ageMillisMax()));
        }
    }

    /**
     * Records the hold's limit in a marker, which retains nothing until {@link #begin} or the end
     * of the next backup. A store that is never backed up thus keeps no log.
     */
    public void mark(long bytesMax, long nowMillis) throws IOException {
        try (Directory directory = fileSystem.openDirectory(store)) {
            UUID storeId = LiveManifest.read(directory, found -> found).storeId();
            Hold marker = Hold.marker(name, storeId, nowMillis);
            new Holds(directory).put(marker.withLimits(bytesMax, marker.ageMillisMax()));
        }
    }

    /** Turns a marker into a hold, and returns false if there is no marker. */
    public boolean activate(long nowMillis) throws IOException {
        Hold present = present();
        if (present == null || !present.isMarker()) {
            return false;
        }
        begin(present.bytesMax(), nowMillis);
        return true;
    }

    /** Turns the hold, if there is one, back into a marker. */
    public void suspend(long nowMillis) throws IOException {
        long bytesMax = bytes();
        if (bytesMax > 0) {
            mark(bytesMax, nowMillis);
        }
    }

    /** Advances the hold, if there is one, to the end of a backup. */
    public void release(StoredBackup backup, long nowMillis) throws IOException {
        if (isThere()) {
            try (Directory directory = fileSystem.openDirectory(store)) {
                Holds holds = new Holds(directory);
                Hold present = read(holds);
                holds.put(
                        present != null && !present.isMarker()
                                ? present.movedTo(backup.end(), nowMillis)
                                : Hold.create(
                                                name,
                                                backup.storeId(),
                                                backup.version().branch(),
                                                backup.end(),
                                                nowMillis)
                                        .withLimits(
                                                present == null
                                                        ? Hold.BYTES_MAX
                                                        : present.bytesMax(),
                                                Hold.AGE_MILLIS_MAX));
            }
        }
    }

    /** Removes the hold. */
    public void end() throws IOException {
        if (isThere()) {
            try (Directory directory = fileSystem.openDirectory(store)) {
                new Holds(directory).drop(name);
            }
        }
    }
}
