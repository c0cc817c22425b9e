package dev.logkv.engine.backup.format;

import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.store.checkpoint.StoredState;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.StoreIds;
import dev.logkv.engine.tree.version.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The metadata of one backup, as stored in its {@code .backup} file: the state of a store at one
 * point in time.
 *
 * @param number the backup's number, starting at 1
 * @param storeId the store id
 * @param hashSeed the seed of the key hash in its tables
 * @param madeMillis when it was made or its log was last copied, in milliseconds since the epoch
 * @param heldBytes the limit on the log that the store retains for the next backup; a restored
 *     store inherits it
 * @param version the tables, the start of the log, and the branch id, which a restore changes
 * @param files the tables, and the segments that their value pointers refer to
 * @param parts the log, oldest first; at least one part. Parts before {@link Version#log} are
 *     already flushed, and only connect this backup to earlier ones
 * @param lineage how it relates to earlier backups
 * @param isExtra whether it was made between the scheduled backups, as after a bulk load, a gap in
 *     the log or a restart
 * @param feeds the names of the store's feeds; see {@link dev.logkv.engine.log.retention.LostFeeds}
 */
public record StoredBackup(
        long number,
        UUID storeId,
        long hashSeed,
        long madeMillis,
        long heldBytes,
        Version version,
        List<StoredFile> files,
        List<StoredPart> parts,
        Lineage lineage,
        boolean isExtra,
        List<String> feeds) {

    public StoredBackup {
        files = List.copyOf(files);
        parts = List.copyOf(parts);
        feeds = List.copyOf(feeds);
    }

    public Timeline.Key timeline() {
        return new Timeline.Key(storeId, version.branch(), lineage.fork().number());
    }

    public Head.Owner owner() {
        return new Head.Owner(storeId, version.branch());
    }

    /** Returns whether a store has the same store id and branch as this backup. */
    public boolean isOf(StoredState state) {
        return storeId.equals(state.storeId()) && version.branch().equals(state.branch());
    }

    /** Returns the parts that are not yet flushed to the tables. */
    public List<StoredPart> log() {
        return parts.stream().filter(part -> part.number() >= version.log().number()).toList();
    }

    /** Returns a copy of this backup with other log parts, timestamp and feed names. */
    public StoredBackup with(List<StoredPart> longer, long millis, List<String> feedNames) {
        return new StoredBackup(
                number, storeId, hashSeed, millis, heldBytes, version, files, longer, lineage,
                isExtra, feedNames);
    }

    /** Returns a copy of this backup with an equal list of files and equal runs. */
    public StoredBackup withFiles(List<StoredFile> equal, List<Run> runs) {
        var same =
                new Version(
                        version.log(),
                        version.nextNumber(),
                        runs,
                        version.segments(),
                        version.branch());
        return new StoredBackup(
                number,
                storeId,
                hashSeed,
                madeMillis,
                heldBytes,
                same,
                equal,
                parts,
                lineage,
                isExtra,
                feeds);
    }

    /** Returns the same state as an extra backup with another number. */
    public StoredBackup asExtra(long other, Lineage present) {
        return new StoredBackup(
                other,
                storeId,
                hashSeed,
                madeMillis,
                heldBytes,
                version,
                files,
                parts,
                present,
                true,
                feeds);
    }

    /**
     * Returns this backup without the leading flushed parts whose files are not in {@code names}.
     * Unflushed parts are always kept.
     */
    public StoredBackup fromFirstOf(Set<String> names) {
        int first = 0;
        while (parts.get(first).number() < version.log().number()
                && !names.contains(parts.get(first).file().name())) {
            first++;
        }
        return with(parts.subList(first, parts.size()), madeMillis, feeds);
    }

    /** Returns all referenced files, including the parts that connect to earlier backups. */
    public Stream<StoredFile> references() {
        return filesWith(parts).stream();
    }

    /** Returns the position at which the store's log continues after this backup. */
    public LogPosition end() {
        StoredPart last = parts.getLast();
        return new LogPosition(last.number(), last.file().bytes(), last.nextSequence());
    }

    /** Returns the sequence number of the last operation. */
    public long sequence() {
        return parts.getLast().nextSequence() - 1;
    }

    /** Returns a hash of the state at the end of this backup. */
    int fingerprint() {
        return StoreIds.fingerprint(version.branch(), sequence());
    }

    /** Returns when the last batch was written. */
    public long lastMillis() {
        return parts.getLast().lastMillis();
    }

    /**
     * Returns the time up to which the backup is known to contain all writes. For an unmodified
     * checkpoint this is its last batch, because its source may have been written to since.
     */
    public long knownMillis() {
        return isUnchangedCheckpoint() ? lastMillis() : Math.max(madeMillis, lastMillis());
    }

    /** Returns whether the store was a checkpoint that had not been written to. */
    public boolean isUnchangedCheckpoint() {
        return StoreIds.isUnchangedCheckpoint(version.branch(), sequence() + 1);
    }

    /** Returns the files needed to restore the state at the end of this backup. */
    public List<StoredFile> allFiles() {
        return filesWith(log());
    }

    /** Returns the tables and value segments, and the files of some parts of the log. */
    public List<StoredFile> filesWith(List<StoredPart> log) {
        return Stream.concat(files.stream(), log.stream().map(StoredPart::file)).toList();
    }

    /** Returns the total size of {@link #allFiles}, including files shared with other backups. */
    public long bytes() {
        return allFiles().stream().mapToLong(StoredFile::bytes).sum();
    }

    /** Returns the total referenced size of the files in {@link #references}. */
    public long namedBytes() {
        Map<String, Long> named = new HashMap<>();
        references().forEach(file -> named.merge(file.name(), file.bytes(), Math::max));
        return named.values().stream().mapToLong(Long::longValue).sum();
    }

    public String name() {
        return RepositoryFiles.backupName(number);
    }
}
