package dev.logkv.engine.backup.repository;

import dev.logkv.BackupCipher;
import dev.logkv.BackupStorage;
import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.ByteSource;
import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.backup.format.PackedChunks;
import dev.logkv.engine.backup.format.Reports;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.repository.Pace.Medium;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FullDevice;
import dev.logkv.engine.base.task.Scheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes a repository's chunks: names, compresses, encrypts and verifies them, and tracks
 * which exist. Thread-safe; engine threads only.
 */
public final class ObjectStore {
    /**
     * The prefix of the error text for an object whose encryption key is missing. Such an object
     * may be intact.
     */
    public static final String MISSING_KEY = "a key is missing: ";

    private final BackupStorage storage;
    private final @Nullable BackupCipher cipher;
    private final Scheduler scheduler;
    private final Uplink uplink;

    /** Whether the last chunk given to {@link #ensure} has needed no upload. */
    private volatile boolean isSharing;

    /** The objects of the last listing, and the chunks written since. */
    private volatile ObjectSizes sizes = new ObjectSizes();

    /**
     * The table that a running listing fills, and that then replaces {@link #sizes}. While no
     * listing runs, both fields refer to the same table.
     */
    private volatile ObjectSizes nextSizes = sizes;

    private final AtomicLong writtenBytes = new AtomicLong();
    private volatile @Nullable String deletionProblem;
    private volatile @Nullable Inheritance inheritance;

    /**
     * Messages about problems that did not make an operation fail. The repository's writer logs and
     * removes them.
     */
    public final Queue<String> warnings = new ConcurrentLinkedQueue<>();

    /** A failure of the repository, as opposed to one of the store that is being copied. */
    public static final class Failure extends IOException {
        private static final long serialVersionUID = 1;

        Failure(IOException cause) {
            this(String.valueOf(cause.getMessage()), cause);
        }

        public Failure(String message, Throwable cause) {
            super(message, cause);
        }
    }

    ObjectStore(BackupStorage storage, @Nullable BackupCipher cipher, Scheduler scheduler) {
        this.storage = storage;
        this.cipher = cipher;
        this.scheduler = scheduler;
        uplink = new Uplink(storage, scheduler, isLocal() ? Medium.DIRECTORY : Medium.OBJECT_STORE);
    }

    /** Returns whether a write has failed for lack of space, in a directory or an object store. */
    public static boolean isFull(Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof BackupStorage.Full
                    || (each instanceof IOException && FullDevice.isReasonOf(each))) {
                return true;
            }
        }
        return false;
    }

    public BackupStorage storage() {
        return storage;
    }

    /** Returns whether this is a directory: it has locks, and reading it is free. */
    public boolean isLocal() {
        return storage instanceof DirectoryStorage;
    }

    public boolean isEncrypted() {
        return cipher != null;
    }

    public Scheduler scheduler() {
        return scheduler;
    }

    Uplink uplink() {
        return uplink;
    }

    public Pace pace() {
        return uplink.pace();
    }

    /**
     * Returns whether the last chunk has needed no upload. If it has needed one, as after a change
     * of the key, the next chunk may too, although it seems to be stored.
     */
    public boolean isSharing() {
        return isSharing;
    }

    /** Returns whether a chunk is known to exist, here or in the repository of a parent shard. */
    public boolean isAvailable(String name) {
        Inheritance from = inheritance;
        return isListed(name) || (from != null && from.chunks().contains(name));
    }

    /**
     * Lists the chunks of one file and generation, and returns their approximate sizes by offset.
     */
    NavigableMap<Long, Long> chunksOf(String file, long generation) throws Failure {
        NavigableMap<Long, Long> chunks = new TreeMap<>();
        try {
            for (var object : storage.list(Chunk.prefixOf(file)).entrySet()) {
                String name = object.getKey();
                int bytes = Math.clamp(object.getValue(), 0, Integer.MAX_VALUE);
                Chunk chunk = Chunk.isName(name) ? Chunk.named(name, bytes) : null;
                if (chunk != null
                        && chunk.generation() == generation
                        && chunk.name(file).equals(name)) {
                    record(name, object.getValue());
                    chunks.merge(chunk.offset(), (long) chunk.bytes(), Math::max);
                }
            }
        } catch (IOException e) {
            throw new Failure(e);
        }
        return chunks;
    }

    /** Returns the sorted names with a prefix. */
    List<String> names(String prefix) throws IOException {
        return storage instanceof DirectoryStorage(Directory directory)
                ? directory.list().stream().filter(name -> name.startsWith(prefix)).toList()
                : List.copyOf(storage.list(prefix).keySet());
    }

    /** Lists the objects again. */
    public void refresh() throws IOException {
        try (var job = new Job(this, ProgressCounter.none())) {
            job.add(listing());
            job.finish();
        }
    }

    /** Returns a task that lists the objects again. */
    public Job.Task listing() {
        return job -> {
            refresh(job, ignored -> false, ignored -> {});
            return Job.afterRequests(ignored -> null);
        };
    }

    /**
     * Starts to list the objects again. Chunks may be written meanwhile, but no other listing may
     * run. Closing the job cancels the listing.
     *
     * @param isWanted selects the names for the sink; it runs on another thread
     */
    void refresh(Job job, Predicate<String> isWanted, Job.Sink<List<String>> sink)
            throws IOException {
        var listed = new ObjectSizes();
        List<String> wanted = new ArrayList<>();
        ObjLongConsumer<String> visitor =
                (name, bytes) -> {
                    if (job.isClosed()) {
                        throw new CancellationException();
                    }
                    listed.put(name, bytes);
                    if (isWanted.test(name)) {
                        wanted.add(name);
                    }
                };
        job.submit(
                () -> {
                    nextSizes = listed;
                    try {
                        storage.list("", visitor);
                        sizes = listed;
                    } finally {
                        nextSizes = sizes;
                    }
                    return wanted;
                },
                sink);
    }

    /** Assumes that the given objects exist, until the next listing. */
    void assume(ObjectSizes expected) {
        sizes = expected;
        nextSizes = expected;
    }

    /** Treats all other objects as deleted, until the next listing. */
    void retain(Stream<String> names) {
        var kept = new ObjectSizes();
        names.forEach(name -> kept.put(name, sizes.get(name)));
        assume(kept);
    }

    /** Returns whether all objects of a file are known to exist. */
    public boolean hasAll(StoredFile file) {
        return file.chunks().isEmpty()
                ? isListed(file.name())
                : file.chunks().stream()
                        .allMatch(chunk ->
                                sizes.get(chunk.name(file.name())) >= chunk.storedBytesMin());
    }

    /** Returns whether an object is known to exist, and is not archived. */
    boolean isListed(String name) {
        return sizes.get(name) > 0;
    }

    /** Returns whether all objects of a backup's files are known to exist. */
    public boolean hasAll(StoredBackup backup) {
        return backup.references().allMatch(this::hasAll);
    }

    /** Deletes objects. Returns false after a failure, which only wastes space. */
    boolean tryDelete(List<String> names) {
        try {
            storage.delete(names);
            deletionProblem = null;
            return true;
        } catch (IOException e) {
            String problem =
                    "cannot delete obsolete objects in %s, so no space is reclaimed: %s"
                            .formatted(storage.location(), e.getMessage());
            if (deletionProblem == null) {
                warnings.add(problem);
            }
            deletionProblem = problem;
            return false;
        }
    }

    /** Returns why the last deletion has failed, or null if it has not. */
    public @Nullable String deletionProblem() {
        return deletionProblem;
    }

    /** Makes {@link #ensure} copy the chunks that another repository has. */
    void inherit(Inheritance from) {
        inheritance = from;
    }

    /** Treats an object as deleted, and returns its size. */
    long forget(String name) {
        long bytes = sizes.get(name);
        sizes.put(name, 0);
        return bytes;
    }

    /**
     * Returns the first 128 bits of the SHA-256 of some content, or of its MAC if the repository is
     * encrypted.
     */
    public UUID digest(byte[] content) {
        try {
            ByteBuffer digest =
                    ByteBuffer.wrap(
                            cipher == null
                                    ? MessageDigest.getInstance("SHA-256").digest(content)
                                    : cipher.digest(content));
            return new UUID(digest.getLong(), digest.getLong());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot compute a digest", e);
        }
    }

    /**
     * Writes a chunk unless it exists. Returns the number of its bytes if it was written, otherwise
     * 0.
     */
    public int ensure(String name, byte[] content) throws Failure {
        boolean exists = has(name, content);
        isSharing = exists;
        if (exists) {
            return 0;
        }
        Inheritance from = inheritance;
        try {
            if (from != null && from.copy(name)) {
                record(name, content.length);
                isSharing = true;
                return 0;
            }
            byte[] stored = seal(name, PackedChunks.pack(name, content));
            uplink.put(name, stored, content.length);
            record(name, stored.length);
            return content.length;
        } catch (IOException e) {
            throw new Failure(e);
        }
    }

    void record(String name, long bytes) {
        // In this order, because a listing may replace the first table by the second meanwhile.
        nextSizes.put(name, bytes);
        sizes.put(name, bytes);
    }

    /**
     * Returns whether a chunk is already stored. In a directory, the stored content is compared
     * too. In an object store it is not, because downloads cost money and the service has its own
     * checksums.
     */
    private boolean has(String name, byte[] content) {
        if (sizes.get(name) < Chunk.named(name, content.length).storedBytesMin()) {
            return false;
        }
        try {
            return !isLocal() || Arrays.equals(content, readWithoutDigest(name));
        } catch (IOException | LogKVException.Corruption unreadable) {
            return false;
        }
    }

    /**
     * Reads and verifies a chunk.
     *
     * @throws LogKVException.Corruption if it is missing or altered, or its key is unknown
     */
    public byte[] read(String name) throws Failure {
        byte[] content = readWithoutDigest(name);
        // Decryption has authenticated the name, and with it the digest.
        if (cipher == null && !Chunk.hasDigest(name, digest(content))) {
            throw Reports.wrongChecksum(name, content.length);
        }
        return content;
    }

    /**
     * Reads a chunk without verifying its digest, for callers that verify a cheaper checksum. An
     * encrypted chunk is still authenticated.
     */
    public byte[] readWithoutDigest(String name) throws Failure {
        try {
            return PackedChunks.unpack(name, unseal(name, range(name, 0, Integer.MAX_VALUE)));
        } catch (KeyException e) {
            throw new LogKVException.Corruption(name, 0, MISSING_KEY + e.getMessage());
        }
    }

    /** Returns the unverified bytes of a file that is not in chunks. */
    public ByteSource unchunked(String name) {
        return (offset, bytes) -> {
            byte[] content = range(name, offset, bytes);
            if (content.length < bytes) {
                throw new LogKVException.Corruption(
                        name, offset + content.length, "unexpected end of file");
            }
            return content;
        };
    }

    private byte[] range(String name, long offset, int bytesMax) throws Failure {
        byte[] content;
        try {
            content = storage.get(name, offset, bytesMax);
        } catch (IOException e) {
            if (isLocal() || (!(e instanceof BackupStorage.Unavailable) && isArchived(name))) {
                throw new LogKVException.Corruption(
                        name, offset, "it cannot be read: " + e.getMessage());
            }
            throw new Failure(e); // an outage does not mean that the object is corrupt
        }
        if (content == null) {
            throw new LogKVException.Corruption(name, 0, "the file is missing");
        }
        return content;
    }

    private boolean isArchived(String name) {
        try {
            return storage.list(name).getOrDefault(name, 1L) == 0;
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Returns the stored form of an object that is about to be written, and counts its bytes. */
    byte[] seal(String name, byte[] content) {
        try {
            byte[] stored = cipher == null ? content : cipher.encrypt(name, content);
            writtenBytes.addAndGet(stored.length);
            return stored;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot encrypt " + name, e);
        }
    }

    /** Reverses {@link #seal}. */
    byte[] unseal(String name, byte[] stored) throws KeyException {
        try {
            return cipher == null ? stored : cipher.decrypt(name, stored);
        } catch (KeyException e) {
            throw e;
        } catch (GeneralSecurityException e) {
            throw new LogKVException.Corruption(
                    name,
                    0,
                    "authentication failed: it was altered, or replaced by another object");
        }
    }

    /** Returns the error for a key on a plain repository, or for no key on an encrypted one. */
    IllegalArgumentException keyMismatch() {
        String problem =
                cipher == null
                        ? " are encrypted; give their key with --backup-key-file (Backup.encrypted)"
                        : " are not encrypted; omit the key, or use a new repository for encrypted ones";
        return new IllegalArgumentException("the backups in " + storage.location() + problem);
    }

    public long writtenBytes() {
        return writtenBytes.get();
    }
}
