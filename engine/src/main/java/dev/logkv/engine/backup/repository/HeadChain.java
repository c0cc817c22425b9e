package dev.logkv.engine.backup.repository;

import dev.logkv.BackupStorage;
import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.fs.Entropy;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.security.KeyException;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A compare-and-set register for a repository's {@link Head}, built on put-if-absent. Each version
 * of the head is a numbered object, and the highest number is current. A writer commits by creating
 * the next number, and is fenced off if another has done so.
 *
 * <p>Old heads are deleted, so a writer that was paused for long may find its next number free
 * again. Readers ignore such a head, since a higher one exists. The writer notices too: writers
 * delete heads in ascending order, so its previous head is gone, and it then lists the heads. A
 * writer also lists the heads before it deletes any data. If the listing shows no other head, there
 * was no takeover: the writer's own head was lost, and it writes a new one.
 *
 * <p>A commit that fails may still take effect in the storage. It therefore stays pending, and is
 * repeated with the same bytes before any other commit. One that a full storage has refused is
 * dropped instead, so that a prune can commit. Should it still arrive, it only fences this writer
 * off. Engine threads only; not thread-safe.
 */
public final class HeadChain {

    /**
     * The object with the number of a recent head. A listing starts there, and so skips the older
     * heads and their delete markers. On disk: never change.
     */
    private static final String HINT = "HEAD";

    /** The object with which {@link #probe} tests for room. On disk: never change. */
    private static final String PROBE = "PROBE";

    /** The longest time for which a running writer leaves the head unchanged. */
    public static final long HEARTBEAT_MILLIS = 60_000;

    private static final int HINT_COMMITS = 256;

    /** After a failed deletion, the next attempt is within this many commits. */
    private static final int RETRY_COMMITS = 64;

    /**
     * The maximum number of attempts to read or claim the head. A running writer replaces the head
     * once a second, so an attempt seldom loses the race.
     */
    static final int ATTEMPTS_MAX = 50;

    /**
     * The length of the prefix that identifies a stored head. It includes the writer's id, or the
     * cipher's nonce.
     */
    private static final int IDENTITY_BYTES = 64;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Link(long number, Head head, byte[] stored) {
        static final Link NONE = new Link(0, Head.EMPTY, new byte[0]);

        String name() {
            return Head.name(number);
        }
    }

    private final ObjectStore objects;
    private final BackupStorage storage;
    private final UUID writer = Entropy.uuid();
    private Link current = Link.NONE;
    private @Nullable Link pending;
    private boolean isFenced;
    private long hinted;
    private int losses;

    /** The time of the last commit or of this object's creation, on the scheduler's clock. */
    private long committedMillis;

    private @Nullable UUID author;

    /**
     * The number of the next obsolete head that this writer deletes. A {@link
     * dev.logkv.engine.backup.writer.Sweep} deletes the heads that earlier writers have left.
     */
    private long oldest;

    HeadChain(ObjectStore objects) {
        this.objects = objects;
        this.storage = objects.storage();
        committedMillis = objects.scheduler().millis();
    }

    /** Returns the head that was last read or committed. */
    Head head() {
        return current.head;
    }

    /** Returns the number of the head that was last read or committed, or 0 if there is none. */
    public long number() {
        return current.number;
    }

    /**
     * Returns the id of the writer of the head that was last read. A writer has a new id each time
     * it claims the repository.
     */
    public @Nullable UUID author() {
        return author;
    }

    /** Returns how often this writer has found its head missing. */
    public int losses() {
        return losses;
    }

    /** Returns whether a heartbeat would be late if it waited for this many more milliseconds. */
    public boolean isBeatDue(long delayMillis) {
        return objects.scheduler().millis() + delayMillis - committedMillis > HEARTBEAT_MILLIS;
    }

    /**
     * Returns the {@linkplain BackupStorage#age age} of the head in milliseconds. It subtracts that
     * of a new object, because a provider may list its local time.
     */
    long ageMillis() throws IOException {
        long millis = storage.age(current.name()).toMillis();
        try {
            return millis == 0 ? 0 : Math.max(0, millis - probe());
        } catch (BackupStorage.Full noRoom) {
            return 0;
        }
    }

    /**
     * Writes and deletes an object of the head's size, and returns its age. Unlike a commit, this
     * does not disturb a running writer.
     */
    long probe() throws IOException {
        storage.put(PROBE, current.stored);
        long millis = storage.age(PROBE).toMillis();
        var ignored = objects.tryDelete(List.of(PROBE));
        return millis;
    }

    /** Returns whether the last commit is known to have succeeded. */
    boolean isSettled() {
        return pending == null && !isFenced;
    }

    /**
     * Reads the newest head, and returns whether there is one.
     *
     * @throws LogKVException.Corruption if it is corrupt
     * @throws IllegalArgumentException if the key is wrong
     */
    boolean load() throws IOException {
        if (current.number == 0 && !objects.isLocal()) {
            hinted = readHint();
        }
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            long known = Math.max(hinted, current.number);
            long number = highestFrom(known);
            if (number == 0 && known > 0) {
                number = highestFrom(0);
            }
            if (number == 0) {
                current = Link.NONE;
                return false;
            }
            byte[] stored = storage.get(Head.name(number), 0, Integer.MAX_VALUE);
            if (stored != null) {
                // Set before decoding, which may throw, so that a claim can replace a corrupt head.
                current = new Link(number, Head.EMPTY, stored);
                oldest = number;
                current = new Link(number, decode(number, stored), stored);
                return true;
            }
        }
        throw unreadable();
    }

    static IOException unreadable() {
        return new IOException(
                "the repository's head (its list of backups) changes too often to be read; try again");
    }

    private long readHint() throws IOException {
        try {
            byte[] hint = storage.get(HINT, 0, IDENTITY_BYTES);
            String name = hint == null ? "" : new String(hint, StandardCharsets.US_ASCII);
            return Head.isName(name) ? Head.number(name) : 0;
        } catch (BackupStorage.Unavailable outage) {
            throw outage;
        } catch (IOException e) {
            // The hint is optional, and may be in archive storage. Any other failure will recur
            // when the head is read.
            return 0;
        }
    }

    private Head decode(long number, byte[] stored) {
        if (stored.length >= Envelope.BYTES && Head.isPlain(stored) == objects.isEncrypted()) {
            throw objects.keyMismatch();
        }
        try {
            byte[] bytes = objects.unseal(Head.name(number), stored);
            Head head = Head.read(bytes, number);
            author = Envelope.storeId(MemorySegment.ofArray(bytes));
            return head;
        } catch (KeyException e) {
            throw new IllegalArgumentException(
                    "wrong key for %s: %s".formatted(storage.location(), e.getMessage()), e);
        }
    }

    /**
     * Replaces the head that was last read, which fences off its writer. Returns false if another
     * writer has come first.
     *
     * @param wasLost whether the repository has lost its head. If no head is left, the new head
     *     gets a number above those of the lost heads
     */
    boolean claim(Head head, boolean wasLost) throws IOException {
        long number =
                current.number == 0 && wasLost ? hinted + 2 * HINT_COMMITS : current.number + 1;
        Link next = link(number, head);
        if (!create(next)) {
            return false;
        }
        boolean isOverwritten = !objects.isLocal() && overwrites(next);
        if (highestFrom(next.number) != next.number) {
            return false;
        }
        oldest = current.number == 0 ? next.number : current.number;
        advanceTo(next);
        if (isOverwritten) {
            throw new IOException(
                    "the storage ignores conditional writes (If-None-Match), so two writers could corrupt the backups. If only one store or cluster ever writes here, give --backup-single-writer (Backup.asOnlyWriter)");
        }
        return true;
    }

    /** Returns whether the storage ignores the condition of a put-if-absent. */
    private boolean overwrites(Link stored) throws IOException {
        try {
            return storage.putIfAbsent(stored.name(), stored.stored);
        } catch (BackupStorage.Full noRoom) {
            return false; // the head is committed, and the next claim repeats this test
        }
    }

    /**
     * Replaces the head.
     *
     * @throws LogKVException.Locked if another writer has taken over
     */
    void commit(Head next) throws IOException {
        if (isFenced) {
            throw fenced();
        }
        if (pending != null) {
            throw new IOException("the outcome of the last commit is unknown");
        }
        pending = link(current.number + 1, next);
        complete(pending);
    }

    /**
     * Completes a pending commit, and checks with a listing that no other writer has taken over.
     */
    void confirm() throws IOException {
        if (pending != null && !isFenced) {
            complete(pending);
        }
        long highest = isFenced ? Long.MAX_VALUE : highestFrom(current.number);
        if (highest > current.number) {
            throw fenced();
        }
        if (highest == 0) {
            commit(current.head);
        }
    }

    /** Notes that a sweep has deleted the heads before a number. */
    void forgetBefore(long number) {
        oldest = Math.max(oldest, number);
    }

    private void complete(Link next) throws IOException {
        try {
            if (!create(next)) {
                throw fenced();
            }
        } catch (IOException e) {
            if (ObjectStore.isFull(e) && storage.get(next.name(), 0, 1) == null) {
                pending = null;
            }
            throw e;
        }
        if (!exists(current, IDENTITY_BYTES)) {
            Stream<String> heads = objects.names(Head.PREFIX).stream().filter(Head::isName);
            if (!heads.allMatch(next.name()::equals)) {
                if (highestFrom(next.number) == next.number) {
                    // This writer's higher-numbered head could hide the head of a new store.
                    var _ = objects.tryDelete(List.of(next.name()));
                }
                throw fenced();
            }
            losses++;
            objects.warnings.add(
                    "the head of %s (its list of backups) was lost, and has been written again"
                            .formatted(storage.location()));
        }
        pending = null;
        advanceTo(next);
    }

    /**
     * Makes a committed head current, updates the {@link #HINT} if due, and deletes obsolete heads.
     * The hint and the deletions do not affect the backups, so their failure does not fail the
     * commit.
     */
    private void advanceTo(Link next) {
        current = next;
        committedMillis = objects.scheduler().millis();
        if (!objects.isLocal() && next.number - hinted >= HINT_COMMITS) {
            try {
                storage.put(HINT, next.name().getBytes(StandardCharsets.US_ASCII));
                hinted = next.number;
            } catch (IOException e) {
                // The next commit tries again.
            }
        }
        if (objects.deletionProblem() == null || next.number % RETRY_COMMITS == 0) {
            // Delete up to two heads per commit, so that a backlog shrinks without delaying
            // commits.
            long end = Math.min(next.number, oldest + 2);
            while (oldest < end && objects.tryDelete(List.of(Head.name(oldest)))) {
                oldest++;
            }
        }
    }

    private Link link(long number, Head head) {
        return new Link(
                number, head, objects.seal(Head.name(number), head.toBytes(number, writer)));
    }

    /**
     * Writes a head unless its number is taken, and returns whether the stored head is this
     * writer's. An existing head with the same bytes counts as success: it comes from an earlier
     * attempt whose reply was lost.
     */
    private boolean create(Link link) throws IOException {
        return objects.uplink().putIfAbsent(link.name(), link.stored)
                || exists(link, link.stored.length);
    }

    private boolean exists(Link link, int bytes) throws IOException {
        return Arrays.equals(storage.get(link.name(), 0, bytes), Arrays.copyOf(link.stored, bytes));
    }

    /** Returns the highest head number, or 0 if no head has a number of at least {@code first}. */
    private long highestFrom(long first) throws IOException {
        Collection<String> names =
                first == 0 || objects.isLocal()
                        ? objects.names(Head.PREFIX)
                        : storage.listAfter(Head.PREFIX, Head.name(first - 1)).keySet();
        return names.stream()
                .filter(Head::isName)
                .mapToLong(Head::number)
                .filter(number -> number >= first)
                .max()
                .orElse(0);
    }

    private LogKVException.Locked fenced() {
        isFenced = true;
        return new LogKVException.Locked(
                "another writer has taken over the backups in %s, so this writer is fenced off"
                        .formatted(storage.location()),
                null);
    }
}
