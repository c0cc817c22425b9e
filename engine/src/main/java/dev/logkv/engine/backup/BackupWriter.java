package dev.logkv.engine.backup;

import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.copy.StoredState;
import dev.logkv.engine.copy.StoredState.LogPart;
import dev.logkv.engine.entry.SegmentId;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.FullDevice;
import dev.logkv.engine.fs.StoreFile;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.table.TableFiles;
import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.SegmentMeta;
import dev.logkv.engine.version.TableMeta;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Writes one incremental backup. It first copies the files that the repository lacks, and then
 * commits by writing the {@code .backup} file. A failure before the commit leaves earlier backups
 * unaffected. Engine threads only, with the repository locked.
 */
final class BackupWriter {

    private static final String GAP =
            "the backup is complete, but some points in time before it cannot be restored: ";

    private static final String NEW_COPY =
            " starts a new series of backups, separate from those of another copy of"
                    + " the store. If it replaces that copy, back it up once with --adopt"
                    + " (Backup.adopting)";

    private final RepositoryListing contents;
    private final StoredState state;
    private final FileIntake files;
    private final LogIntake logs;
    private final FileCopier copier;

    /**
     * The result of a backup.
     *
     * @param newBytes the bytes added to the repository or rewritten
     * @param warnings messages for the caller's thread to log
     */
    record Written(StoredBackup backup, long newBytes, List<String> warnings) {

        /**
         * Clamped to 0, because new bytes include log segments that were copied and then omitted.
         */
        long sharedBytes() {
            return Math.max(0, backup.namedBytes() - newBytes);
        }
    }

    private BackupWriter(
            Directory repository,
            RepositoryListing contents,
            StoredState state,
            FileCopier copier) {
        this.contents = contents;
        this.state = state;
        this.copier = copier;
        this.files = new FileIntake(repository, state.storeId(), contents, copier);
        this.logs = new LogIntake(repository, state.storeId(), contents, copier);
    }

    /**
     * Backs up the current state of a store. Files copied by a failed attempt are kept for the next
     * one, unless the disk is full: the store or other programs may need the space.
     *
     * @param isExtra see {@link StoredBackup#isExtra}
     * @param verified called once the state is open; returns the files that were already
     *     {@linkplain SharedFiles compared} for this backup
     * @throws IllegalArgumentException if the store is not {@linkplain Admission admitted}
     */
    static Written backUp(
            RepositoryPaths places,
            Path store,
            Directory repository,
            long nowMillis,
            boolean isExtra,
            Supplier<Map<String, StoredFile>> verified,
            ProgressListener listener)
            throws IOException {
        try (StoredState state = StoredState.open(places.fileSystem(), store, nowMillis)) {
            RepositoryListing contents = Sweep.unfinished(repository);
            Admission.Admitted admitted = new Admission(places, store, state, contents).decide();
            List<String> warnings = new ArrayList<>();
            Consumer<LogKVException.Corruption> gaps =
                    cause -> warnings.add(GAP + cause.getMessage());
            if (admitted.isNewCopy(contents)) {
                warnings.add(admitted.lineage().location().text() + NEW_COPY);
            }
            contents =
                    BeforeLoad.add(
                            places.fileSystem(),
                            store,
                            state,
                            repository,
                            contents,
                            admitted,
                            nowMillis,
                            gaps);
            BackupWriter writer =
                    new BackupWriter(
                            repository, contents, state, new FileCopier(listener, bytes(state)));
            StoredBackup backup =
                    new StoredBackup(
                            contents.nextNumber(),
                            state.storeId(),
                            state.hashSeed(),
                            nowMillis,
                            places.hold(store).bytes(),
                            state.version(),
                            writer.takeFiles(verified.get()),
                            writer.takeLog(gaps),
                            admitted.lineage(),
                            isExtra,
                            places.feeds(store));
            state.checkNotRecycled();
            write(repository, backup);
            return new Written(backup, writer.files.newBytes() + writer.logs.newBytes(), warnings);
        } catch (IOException e) {
            if (FullDevice.isReasonOf(e)) {
                Cleanup.after(e, () -> Sweep.unfinished(repository));
                Cleanup.after(e, () -> Sweep.unneeded(repository));
            }
            throw e;
        }
    }

    /** Returns the approximate number of bytes that a backup reads from the store. */
    private static long bytes(StoredState state) {
        long bytes = 0;
        for (Run run : state.version().runs()) {
            for (TableMeta table : run.tables()) {
                bytes += table.properties().fileBytes();
            }
        }
        for (SegmentMeta segment : state.version().segments()) {
            bytes += segment.fileBytes();
        }
        for (LogPart part : state.log()) {
            bytes += part.usedBytes();
        }
        return bytes;
    }

    private List<StoredFile> takeFiles(Map<String, StoredFile> verified) throws IOException {
        List<StoredFile> taken = new ArrayList<>();
        for (Run run : state.version().runs()) {
            for (TableMeta table : run.tables()) {
                StoreFile file = state.file(TableFiles.name(table.number()));
                StoredFile known = verified.get(file.name());
                taken.add(known == null ? files.table(file, table.number()) : share(known));
            }
        }
        for (SegmentMeta segment : state.version().segments()) {
            StoredFile known = verified.get(SegmentFiles.name(segment.id()));
            taken.add(known == null ? take(segment) : share(known));
        }
        return taken;
    }

    private StoredFile share(StoredFile verified) {
        copier.skip(verified.bytes());
        return verified;
    }

    private List<StoredPart> takeLog(Consumer<LogKVException.Corruption> gaps) throws IOException {
        List<StoredPart> parts = new ArrayList<>();
        for (LogPart part : joining(state.kept())) {
            join(part, parts, gaps);
        }
        for (LogPart part : state.log()) {
            parts.add(logs.take(part));
        }
        return parts;
    }

    /**
     * Copies a flushed segment, which is needed only for points in time between two backups.
     * Corruption in it just leaves a gap: the store does not need the segment, and a power failure
     * may lose its tail if no hold covered it.
     */
    private void join(
            LogPart part, List<StoredPart> parts, Consumer<LogKVException.Corruption> gaps)
            throws IOException {
        try {
            parts.add(logs.takeUnread(part));
        } catch (LogKVException.Corruption damaged) {
            gaps.accept(damaged);
            parts.clear();
        }
    }

    private StoredFile take(SegmentMeta segment) throws IOException {
        StoreFile file = state.file(SegmentFiles.name(segment.id()));
        return SegmentId.isOfLog(segment.id())
                ? logs.takeSealed(file, segment.id())
                : files.values(file, segment.id());
    }

    /**
     * Returns the flushed segments that connect this backup to earlier ones. The others are
     * redundant with the tables.
     */
    private List<LogPart> joining(List<LogPart> kept) {
        int first = 0;
        while (first < kept.size() && !joins(LogAnchor.at(kept.get(first).header()))) {
            first++;
        }
        return kept.subList(first, kept.size());
    }

    private boolean joins(LogAnchor begin) {
        return contents.backups().stream()
                .filter(backup -> backup.storeId().equals(state.storeId()))
                .anyMatch(
                        backup ->
                                backup.version().log().equals(begin)
                                        || backup.parts().stream()
                                                .anyMatch(part -> joins(begin, part)));
    }

    private static boolean joins(LogAnchor begin, StoredPart part) {
        return part.begin().equals(begin)
                || (begin.previousNumber() == part.number()
                        && begin.previousBytes() == part.file().bytes()
                        && begin.previousChecksum() == part.lastChecksum());
    }

    /** Writes a backup file durably, replacing any earlier one with the same number. */
    static void write(Directory repository, StoredBackup backup) throws IOException {
        repository.sync(); // makes the directory entries of its files durable
        String unfinished = RepositoryFiles.unfinishedName(backup.name());
        try (StoreFile file = repository.create(unfinished)) {
            file.write(0, MemorySegment.ofArray(BackupFormat.toBytes(backup)));
            file.fsync();
        } catch (Throwable failure) {
            Cleanup.after(failure, () -> repository.deleteIfPresent(unfinished));
            throw failure;
        }
        repository.rename(unfinished, backup.name());
        repository.sync();
    }
}
