package dev.logkv.engine.backup.writer;

import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.format.StoredPart;
import dev.logkv.engine.backup.repository.Ownership;
import dev.logkv.engine.backup.repository.ProgressCounter;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.repository.RepositoryPaths;
import dev.logkv.engine.backup.repository.Takeover;
import dev.logkv.engine.copy.StoredState;
import dev.logkv.engine.copy.StoredState.LogPart;
import dev.logkv.engine.entry.SegmentId;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.fs.FullDevice;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.table.TableFiles;
import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.SegmentMeta;
import dev.logkv.engine.version.TableMeta;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Writes one incremental backup. It first copies the files that the repository lacks, and then
 * commits its metadata. A failure before the commit leaves earlier backups unaffected. Engine
 * threads only, with the repository locked.
 */
public final class BackupWriter {

    private static final String GAP =
            "the backup is complete, but some points in time before it cannot be restored: ";

    private static final String NEW_COPY =
            " starts a new series of backups, separate from those of another copy of"
                    + " the store. If it replaces that copy, back it up once with --adopt"
                    + " (Backup.adopting)";

    private final RepositoryListing contents;
    private final StoredState state;
    private final Repository repository;
    private final LogIntake logs;
    private final ProgressCounter progress;
    private long fileBytes;

    /**
     * The result of a backup.
     *
     * @param newBytes the bytes added to the repository or rewritten
     */
    public record Written(StoredBackup backup, long newBytes) {

        /**
         * Returns the number of bytes shared with earlier backups. The result is clamped to 0,
         * because {@code newBytes} includes log segments that were copied and then left out of the
         * backup.
         */
        public long sharedBytes() {
            return Math.max(0, backup.namedBytes() - newBytes);
        }
    }

    private BackupWriter(
            Repository repository,
            RepositoryListing contents,
            StoredState state,
            ProgressCounter progress) {
        this.repository = repository;
        this.contents = contents;
        this.state = state;
        this.progress = progress;
        this.logs = new LogIntake(repository, state.storeId(), state::newArena, progress);
    }

    /**
     * Backs up the current state of a store. Files copied by a failed attempt are kept for the next
     * one, unless the disk is full: the store or other programs may need the space.
     *
     * @param isExtra see {@link StoredBackup#isExtra}
     * @param caughtUpMillis see {@link Ownership#accept}
     * @param unchanged called once the state is open
     * @param listener may extend the previous backup meanwhile
     * @throws IllegalArgumentException if the store is not accepted
     */
    public static Written backUp(
            RepositoryPaths places,
            Path store,
            Repository repository,
            long nowMillis,
            boolean isExtra,
            OptionalLong caughtUpMillis,
            UnchangedFiles unchanged,
            ProgressListener listener)
            throws IOException {
        try (StoredState state = StoredState.open(places.fileSystem(), store, nowMillis)) {
            RepositoryListing contents = repository.contents();
            Ownership.Accepted accepted =
                    Takeover.facts(places, store, state, contents).accept(caughtUpMillis);
            List<String> warnings = new ArrayList<>();
            Consumer<LogKVException.Corruption> gaps =
                    cause -> warnings.add(GAP + cause.getMessage());
            if (accepted.isNewCopy()) {
                warnings.add(accepted.lineage().location().text() + NEW_COPY);
            }
            contents =
                    BeforeLoad.add(
                            places.fileSystem(),
                            store,
                            state,
                            repository,
                            contents,
                            accepted,
                            nowMillis,
                            gaps);
            BackupWriter writer =
                    new BackupWriter(
                            repository,
                            contents,
                            state,
                            new ProgressCounter(listener, bytes(state)));
            StoredBackup backup =
                    new StoredBackup(
                            contents.nextNumber(),
                            state.storeId(),
                            state.hashSeed(),
                            nowMillis,
                            places.hold(store).bytes(),
                            state.version(),
                            writer.takeFiles(unchanged.find(state, accepted.previous())),
                            writer.takeLog(gaps),
                            accepted.lineage(),
                            isExtra,
                            places.feeds(store));
            state.checkNotRecycled();
            backup = caughtUp(backup, repository.contents());
            repository.commit(backup);
            repository.objects().warnings.addAll(warnings);
            return new Written(backup, writer.fileBytes + writer.logs.newBytes());
        } catch (IOException e) {
            if (FullDevice.isReasonOf(e)) {
                Cleanup.after(e, () -> Sweep.unneeded(repository));
            }
            throw e;
        }
    }

    /**
     * Returns the new backup, extended by the log records that were appended to the previous backup
     * while the new one was being written. Otherwise the newest backup would lack writes that were
     * already backed up.
     */
    private static StoredBackup caughtUp(StoredBackup backup, RepositoryListing contents) {
        StoredBackup previous =
                contents.backups().isEmpty() ? backup : contents.backups().getLast();
        if (!previous.timeline().equals(backup.timeline())
                || previous.sequence() <= backup.sequence()) {
            return backup;
        }
        List<StoredPart> parts = new ArrayList<>(backup.parts());
        LogAnchor last = parts.removeLast().begin();
        List<StoredPart> gained =
                previous.parts().stream().dropWhile(part -> !part.begin().equals(last)).toList();
        parts.addAll(gained);
        return gained.isEmpty()
                ? backup
                : backup.with(parts, previous.madeMillis(), backup.feeds());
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

    private List<StoredFile> takeFiles(List<StoredFile> unchanged) throws IOException {
        Map<String, StoredFile> taken = new HashMap<>();
        for (StoredFile file : unchanged) {
            if (repository.objects().hasAll(file)) {
                taken.put(RepositoryFiles.storeName(file.name()), file);
            }
        }
        List<String> names = new ArrayList<>();
        try (var files = new FileIntake(repository, state, progress)) {
            for (Run run : state.version().runs()) {
                for (TableMeta table : run.tables()) {
                    String name = TableFiles.name(table.number());
                    names.add(name);
                    if (taken.containsKey(name)) {
                        progress.add(table.properties().fileBytes());
                    } else {
                        files.table(state.file(name), table.number());
                    }
                }
            }
            for (SegmentMeta segment : state.version().segments()) {
                String name = SegmentFiles.name(segment.id());
                names.add(name);
                if (taken.containsKey(name)) {
                    progress.add(segment.fileBytes());
                } else if (SegmentId.isOfLog(segment.id())) {
                    taken.put(name, logs.takeSealed(state.file(name), segment.id()));
                } else {
                    files.values(state.file(name), segment.id());
                }
            }
            taken.putAll(files.finish());
            fileBytes = files.newBytes();
        }
        return names.stream().map(name -> Objects.requireNonNull(taken.get(name))).toList();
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
}
