package dev.logkv.engine.store.admin;

import dev.logkv.Event;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.Verification;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.SalvageDirectory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.recovery.StoredLog;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.tree.version.ManifestFiles;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.StoredManifest;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a closed store offline: reads every file and checks all invariants that readers rely on.
 * It continues after corruption and modifies nothing. Engine threads only.
 *
 * <p>The manifest defines what must exist: the listed tables, intact and in sorted runs ordered
 * from newest to oldest, and the log from its recorded start. If the manifest is unreadable, each
 * table and segment is checked on its own.
 */
final class StoreVerifier {

    private final Directory directory;
    private final StoreFiles files;
    private final Findings findings;

    StoreVerifier(Directory directory, StoreFiles files, ProgressListener listener) {
        this.files = files;
        this.findings = new Findings(listener);
        // Use salvage reads only for log segments. Tables are numerous, and are checked separately.
        this.directory =
                new SalvageDirectory(
                        directory,
                        name -> SegmentFiles.number(name).isPresent(),
                        (file, offset, reason) ->
                                findings.problem(file, offset, "it cannot be read: " + reason));
    }

    /**
     * Runs the verification.
     *
     * @throws LogKVException.UnsupportedFormat if a newer release wrote one of the files
     */
    Verification run() throws IOException {
        StoredManifest manifest = manifest();
        try (TablesCheck tables = new TablesCheck(directory, findings);
                StoredLog log =
                        StoredLog.open(
                                directory,
                                manifest == null ? 0 : firstSegment(manifest.version()))) {
            if (manifest == null) {
                tables.each(files.tables());
                findings.expect(log.bytes());
                new LogCheck(log, findings).each(tables.storeId());
            } else {
                tables.expect(manifest.version(), files.tables());
                findings.expect(log.bytes());
                tables.listed(manifest, files.tables());
                new LogCheck(log, findings).from(manifest.storeId(), manifest.version().log());
                notes(manifest);
            }
        }
        return findings.result();
    }

    private static long firstSegment(Version version) {
        return version.log().number();
    }

    private @Nullable StoredManifest manifest() throws IOException {
        if (files.manifests().isEmpty()) {
            findings.problem(
                    ManifestFiles.name(1),
                    0,
                    "the manifest, which lists the other files of the store, is missing");
            return null;
        }
        String name = ManifestFiles.name(files.manifests().getLast());
        long bytes;
        try (StoreFile file = directory.open(name)) {
            bytes = file.size();
        }
        findings.expect(bytes);
        StoredManifest manifest = null;
        try {
            manifest = Objects.requireNonNull(StoredManifest.newest(directory));
            manifest.checkLogEnd(directory);
        } catch (LogKVException.Corruption problem) {
            findings.problem(problem);
        }
        findings.read(1, bytes);
        return manifest;
    }

    /** Adds notes on findings that are not corruption: leftovers of a crash, and foreign files. */
    private void notes(StoredManifest manifest) {
        if (manifest.torn() != null) {
            findings.note(
                    manifest.name(),
                    "its last change, at offset %s, is incomplete: %s"
                            .formatted(manifest.end(), manifest.torn()));
        }
        for (long number : files.manifests()) {
            if (number != manifest.number()) {
                needless(ManifestFiles.name(number), "a newer manifest has replaced it");
            }
        }
        Set<Long> listed = new HashSet<>();
        for (Run run : manifest.version().runs()) {
            run.tables().stream().map(TableMeta::number).forEach(listed::add);
        }
        for (long number : files.tables()) {
            if (!listed.contains(number)) {
                needless(TableFiles.name(number), "the manifest does not list it");
            }
        }
        for (long number : files.segments()) {
            if (number < firstSegment(manifest.version())
                    && manifest.version().segment(number) == null) {
                String reason = "everything in it is also in tables";
                if (files.holds().isEmpty()) {
                    needless(SegmentFiles.name(number), reason);
                } else {
                    findings.note(
                            SegmentFiles.name(number),
                            reason + "; it is retained for a feed or a backup");
                }
            }
        }
        for (long number : files.values()) {
            long id = SegmentId.ofValues(number);
            if (manifest.version().segment(id) == null) {
                needless(SegmentFiles.name(id), "no table points to values in it");
            }
        }
        files.unfinished().forEach(name -> needless(name, "it was never finished"));
        files.unknown().forEach(name -> findings.note(name, "it is not a file of a store"));
    }

    private void needless(String name, String reason) {
        findings.note(name, reason + "; the next open deletes it");
    }

    /** Describes the torn tail that recovery would truncate. */
    static String words(Event.TailCut cut) {
        return "it ends with an incomplete write, which the next open truncates at offset %s: %s"
                .formatted(cut.offset(), cut.reason());
    }
}
