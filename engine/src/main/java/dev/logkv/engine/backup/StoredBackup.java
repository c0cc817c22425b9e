package dev.logkv.engine.backup;

import dev.logkv.engine.copy.StoredState;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.version.StoreIds;
import dev.logkv.engine.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a repository knows about one backup: the state of a store at one moment.
 *
 * @param number of the backup; the first is 1
 * @param storeId of the store
 * @param hashSeed of the hash of keys in its tables
 * @param madeMillis when it was made, or its log copied last, in milliseconds since the epoch
 * @param heldBytes how much of its log the store keeps for the next backup, at most; a restored one
 *     goes on with that
 * @param version the tables, where the log begins, and the branch, which is another one after a
 *     restore
 * @param files the tables, and the segments with values that these point to
 * @param parts of the log, oldest first, at least one. Those before {@link Version#log} are in the
 *     tables already; they join this backup to earlier ones
 * @param lineage how it relates to earlier backups
 * @param isExtra whether a bulk load or a gap in the log forced it; a prune does not count it
 * @param feeds names of the store's feeds, see {@link LostFeeds}
 */
record StoredBackup(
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

    StoredBackup {
        files = List.copyOf(files);
        parts = List.copyOf(parts);
        feeds = List.copyOf(feeds);
    }

    Timeline.Key timeline() {
        return new Timeline.Key(storeId, version.branch(), lineage.fork().number());
    }

    /** Returns whether a store has the id and the branch of this backup. */
    boolean isOf(StoredState state) {
        return storeId.equals(state.storeId()) && version.branch().equals(state.branch());
    }

    /** Returns the parts that are not in the tables. */
    List<StoredPart> log() {
        return parts.stream().filter(part -> part.number() >= version.log().number()).toList();
    }

    /** Returns this backup with another log, which begins in the same way. */
    StoredBackup with(List<StoredPart> longer, long millis, List<String> feedNames) {
        return new StoredBackup(
                number, storeId, hashSeed, millis, heldBytes, version, files, longer, lineage,
                isExtra, feedNames);
    }

    /** Returns the same state as an extra backup with another number. */
    StoredBackup asExtra(long other, Lineage present) {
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
     * Returns this backup without the parts before the first one whose file is among some. Those
     * that are not in the tables stay.
     */
    StoredBackup fromFirstOf(Set<String> names) {
        int first = 0;
        while (parts.get(first).number() < version.log().number()
                && !names.contains(parts.get(first).file().name())) {
            first++;
        }
        return with(parts.subList(first, parts.size()), madeMillis, feeds);
    }

    /** Returns the names of all files that this backup has, also to be joined to earlier ones. */
    Set<String> allNames() {
        return Stream.concat(files.stream(), parts.stream().map(StoredPart::file))
                .map(StoredFile::name)
                .collect(Collectors.toSet());
    }

    /** Returns where the log of the store goes on after this backup. */
    LogPosition end() {
        StoredPart last = parts.getLast();
        return new LogPosition(last.number(), last.file().bytes(), last.nextSequence());
    }

    /** Returns the sequence number of the last operation. */
    long sequence() {
        return parts.getLast().nextSequence() - 1;
    }

    /** Returns when the last batch was written. */
    long lastMillis() {
        return parts.getLast().lastMillis();
    }

    /** Returns up to when it is known what was written. A checkpoint's source may have gone on. */
    long knownMillis() {
        return isUnchangedCheckpoint() ? lastMillis() : Math.max(madeMillis, lastMillis());
    }

    /** Returns whether the store was a checkpoint that had not been written to. */
    boolean isUnchangedCheckpoint() {
        return StoreIds.isUnchangedCheckpoint(version.branch(), sequence() + 1);
    }

    /** Returns the files that the store is restored from, as it was at the end of this backup. */
    List<StoredFile> allFiles() {
        List<StoredFile> all = new ArrayList<>(files);
        log().forEach(part -> all.add(part.file()));
        return all;
    }

    /** Returns how long these are, shared with other backups or not. */
    long bytes() {
        return allFiles().stream().mapToLong(StoredFile::bytes).sum();
    }

    /** Returns how much of the repository this backup names, also to be joined to earlier ones. */
    long namedBytes() {
        Map<String, Long> named = new HashMap<>();
        files.forEach(file -> named.merge(file.name(), file.bytes(), Math::max));
        parts.forEach(part -> named.merge(part.file().name(), part.file().bytes(), Math::max));
        return named.values().stream().mapToLong(Long::longValue).sum();
    }

    String name() {
        return RepositoryFiles.backupName(number);
    }
}
