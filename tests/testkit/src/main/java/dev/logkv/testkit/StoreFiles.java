package dev.logkv.testkit;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.tree.version.Manifest;
import dev.logkv.engine.tree.version.ManifestFiles;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;

/** Checks the files of a closed store against its manifest. */
public final class StoreFiles {

    private StoreFiles() {}

    public static void assertAllNeeded(SimulatedFileSystem fs) {
        assertAllNeeded(fs, SimulatedStore.PATH);
    }

    /**
     * Fails if an obsolete file remains, or if the first log segment or a value segment is missing.
     */
    public static void assertAllNeeded(FileSystem fs, Path path) {
        try (Directory directory = fs.openDirectory(path);
                Manifest manifest = Manifest.recover(directory)) {
            if (manifest == null) {
                throw new AssertionError("there is no manifest");
            }
            Version version = manifest.version();
            Set<String> found = new TreeSet<>(directory.list());
            if (!found.remove(SegmentFiles.name(version.log().number()))) {
                throw new AssertionError("the log does not begin where the manifest says");
            }
            found.removeIf(name -> SegmentFiles.number(name).orElse(0) > version.log().number());
            long manifests =
                    found.stream().filter(n -> ManifestFiles.number(n).isPresent()).count();
            found.removeIf(name -> ManifestFiles.number(name).isPresent());
            for (Run run : version.runs()) {
                for (TableMeta table : run.tables()) {
                    found.remove(TableFiles.name(table.number()));
                }
            }
            for (SegmentMeta segment : version.segments()) {
                if (!found.remove(SegmentFiles.name(segment.id()))) {
                    throw new AssertionError("values are missing: " + segment);
                }
            }
            if (manifests != 1 || !found.isEmpty()) {
                throw new AssertionError(
                        "closed with %s manifests and unneeded files: %s"
                                .formatted(manifests, found));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
