package dev.logkv.engine.backup.repository;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.BackupFormat;
import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.Reports;
import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.StoredBackup;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The backups of a repository without a usable head, found by listing its objects. The repository
 * is new, has lost its head, or has a file per backup, as earlier releases wrote in a directory.
 * Engine threads only.
 *
 * @param head a reconstructed head that lists the backups
 * @param hasFiles whether each backup's metadata is still a plain file instead of a {@link Chunk}
 * @param loss why the head is unusable; null if there has never been a head
 */
record HeadlessBackups(
        ObjectStore store, Head head, boolean hasFiles, LogKVException.@Nullable Corruption loss) {

    /**
     * The margin by which a reconstructed head's {@linkplain BackupCatalog#generation generation}
     * exceeds that of all remaining chunks. The lost head may have had a higher generation than any
     * chunk.
     */
    private static final long GENERATION_GAP = 1 << 16;

    /**
     * Lists the backups. Returns null if a writer has changed the repository meanwhile.
     *
     * @param corruption the error from reading the head; null if there is no head
     */
    static @Nullable HeadlessBackups find(
            ObjectStore store, LogKVException.@Nullable Corruption corruption) throws IOException {
        List<String> names = store.names("");
        if (corruption == null && names.stream().anyMatch(Head::isName)) {
            return null;
        }
        List<String> files =
                names.stream()
                        .filter(name -> RepositoryFiles.backupNumber(name).isPresent())
                        .toList();
        if (corruption == null && !files.isEmpty()) {
            return ofFiles(store, files);
        }
        if (corruption == null && names.stream().noneMatch(RepositoryFiles::isBackupChunk)) {
            return new HeadlessBackups(store, Head.EMPTY, false, null);
        }
        long generation =
                names.stream()
                        .filter(Chunk::isName)
                        .mapToLong(name -> Chunk.named(name, 1).generation())
                        .max()
                        .orElse(0);
        Head head =
                Head.EMPTY
                        .with(newestChunks(store, names), 0, new byte[0])
                        .inGeneration(store.isLocal() ? 0 : generation + GENERATION_GAP);
        var missing = new LogKVException.Corruption(Head.PREFIX + "*", 0, "the file is missing");
        return new HeadlessBackups(store, head, false, corruption == null ? missing : corruption);
    }

    private static @Nullable HeadlessBackups ofFiles(ObjectStore store, List<String> files)
            throws IOException {
        if (store.isEncrypted()) {
            throw store.keyMismatch();
        }
        SortedMap<Long, Chunk> backups = new TreeMap<>();
        for (String file : files) {
            byte[] bytes = store.storage().get(file, 0, Integer.MAX_VALUE);
            if (bytes == null) {
                return null;
            }
            backups.put(
                    RepositoryFiles.backupNumber(file).orElseThrow(),
                    new Chunk(0, Math.max(1, bytes.length), store.digest(bytes), 0));
        }
        return new HeadlessBackups(store, Head.EMPTY.with(backups, 0, new byte[0]), true, null);
    }

    /**
     * Returns the newest metadata chunk of each backup, by backup number. The metadata is written
     * again when a backup's log grows, or when pruning removes its leading log parts, and the old
     * chunks are deleted only later. The newest chunk therefore has the highest sequence number,
     * and then the fewest log parts. A backup without a readable chunk gets a chunk of size 1.
     */
    private static SortedMap<Long, Chunk> newestChunks(ObjectStore store, List<String> names)
            throws IOException {
        Comparator<StoredBackup> age =
                Comparator.comparingLong(StoredBackup::sequence)
                        .thenComparingInt(backup -> -backup.parts().size());
        SortedMap<Long, Chunk> chunks = new TreeMap<>();
        StoredBackup best = null;
        for (String name :
                names.stream().filter(RepositoryFiles::isBackupChunk).sorted().toList()) {
            long number = RepositoryFiles.storeNumber(name);
            try {
                byte[] bytes = store.read(name);
                StoredBackup backup = BackupFormat.read(bytes, number);
                if (best == null || best.number() != number || age.compare(backup, best) > 0) {
                    best = backup;
                    chunks.put(number, Chunk.named(name, bytes.length));
                }
            } catch (LogKVException.Corruption unreadable) {
                chunks.putIfAbsent(number, Chunk.named(name, 1));
            }
        }
        return chunks;
    }

    /** Reads the metadata of a backup, given the name of its chunk. */
    byte[] read(String chunk) throws IOException {
        return hasFiles ? store.readWithoutDigest(Chunk.storeName(chunk)) : store.read(chunk);
    }

    /**
     * Prepares the commit of the reconstructed head by copying any plain metadata files to chunks.
     * Throws if the head was lost and none of the backups is readable. Only a writer may call this.
     */
    void prepareHead() throws IOException {
        boolean isAnyReadable = head.backups().isEmpty();
        for (Map.Entry<Long, Chunk> backup : head.backups().entrySet()) {
            String chunk = BackupCatalog.name(backup);
            if (hasFiles) {
                store.storage().put(chunk, read(chunk));
            }
            isAnyReadable |= backup.getValue().bytes() > 1;
        }
        // If nothing is readable, the encryption key may be wrong, so keep the existing head.
        if (loss != null && !isAnyReadable) {
            throw Reports.advised(
                    loss, ", and no backup can be read. Check the key, or use a new repository");
        }
    }

    /**
     * Deletes the plain metadata files that chunks have replaced, and warns if the head was lost.
     * Must be called after the head is committed. After a crash, a {@link
     * dev.logkv.engine.backup.writer.Sweep} deletes the files.
     */
    void finish() {
        if (hasFiles) {
            Stream<String> files =
                    head.backups().keySet().stream().map(RepositoryFiles::backupName);
            var _ = store.tryDelete(files.toList());
        }
        if (loss != null) {
            store.warnings.add(
                    "the head of %s was rebuilt from its backups: %s"
                            .formatted(store.storage().location(), loss.getMessage()));
        }
    }
}
