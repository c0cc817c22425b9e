package dev.logkv.engine.backup.repository;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.store.checkpoint.StoredState;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.tree.version.LiveManifest;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.StoredManifest;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * A store that is backed up to a repository, and whose files any process may be writing. Engine
 * threads only.
 */
public record Source(RepositoryPaths places, InstantSource clock, Path path) {
    /** Checks that the store exists, and that neither it nor the repository contains the other. */
    public Source checked() throws IOException {
        if (!places.hasStore(path)) {
            throw new IllegalArgumentException("there is no store in " + path);
        } else if (places.site() instanceof RepositorySite.Local(Path directory)) {
            Path repository = places.fileSystem().realPath(directory);
            if (repository.startsWith(realPath()) || realPath().startsWith(repository)) {
                throw new IllegalArgumentException(
                        "backups of %s cannot be in %s, because one contains the other"
                                .formatted(path, directory));
            }
        }
        return this;
    }

    public Path realPath() throws IOException {
        return places.fileSystem().realPath(path);
    }

    /** Returns the time by this machine's clock. */
    public long millis() {
        return clock.millis();
    }

    /** Returns the time in milliseconds by the scheduler's clock, which never jumps. */
    public long ticks() {
        return places.scheduler().millis();
    }

    /** Opens the store's directory for reading. */
    public Directory open() throws IOException {
        return places.fileSystem().openDirectoryForReading(path);
    }

    public StoredState state() throws IOException {
        return StoredState.open(places.fileSystem(), path, millis());
    }

    StoredManifest manifest() throws IOException {
        try (Directory directory = open()) {
            return LiveManifest.read(directory, found -> found);
        }
    }

    /** Returns the names of the store's files. */
    public Set<String> files() throws IOException {
        try (Directory directory = open()) {
            return Set.copyOf(directory.list());
        }
    }

    /** Returns the repository's hold on the store's log. */
    public LogHold hold() throws IOException {
        return new LogHold(this);
    }

    /**
     * Returns the sizes of a version's tables and value segments by name, in the version's order.
     */
    public static Map<String, Long> sizes(Version version) {
        Map<String, Long> sizes = new LinkedHashMap<>();
        for (Run run : version.runs()) {
            for (TableMeta table : run.tables()) {
                sizes.put(TableFiles.name(table.number()), table.properties().fileBytes());
            }
        }
        version.segments()
                .forEach(each -> sizes.put(SegmentFiles.name(each.id()), each.fileBytes()));
        return sizes;
    }
}
