package dev.logkv.engine.backup;

import dev.logkv.BackupStorage;
import dev.logkv.LogKVException;
import dev.logkv.engine.codec.Envelope;
import java.io.IOException;
import java.security.KeyException;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A compare-and-set register for a repository's {@link Head}, made of put-if-absent. The head with
 * the highest number counts. A writer commits by creating the next number, and is fenced off if
 * another has done so.
 *
 * <p>Old heads are deleted, so a writer that has slept may find its next number free again. Readers
 * ignore such a head, since a higher one exists. The writer notices too: heads are deleted in
 * ascending order, so its previous head is gone. Before it deletes any data, it also lists the
 * heads.
 *
 * <p>A commit that fails may still arrive. It therefore stays pending, and is repeated with the
 * same bytes before any other. Engine threads only; not thread-safe.
 */
final class HeadChain {
    /**
     * A running writer replaces the head once a second, so an attempt to read or take it seldom
     * loses the race.
     */
    private static final int ATTEMPTS_MAX = 50;

    /** Enough of a stored head to include the writer's id, or the cipher's nonce. */
    private static final int IDENTITY_BYTES = 64;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Link(long number, Head head, byte[] stored) {
        String name() {
            return Head.name(number);
        }
    }

    private final ObjectStore objects;
    private final BackupStorage storage;
    private final UUID writer;
    private final NavigableSet<String> obsolete = new TreeSet<>();
    private Link current = new Link(0, Head.EMPTY, new byte[0]);
    private @Nullable Link pending;
    private boolean isFenced;

    HeadChain(ObjectStore objects, UUID writer) {
        this.objects = objects;
        this.storage = objects.storage();
        this.writer = writer;
    }

    /** Returns the head that was last read or committed. */
    Head head() {
        return current.head;
    }

    /** Returns the number of that head. */
    long number() {
        return current.number;
    }

    /** Returns whether the last commit is known to have succeeded. */
    boolean isSettled() {
        return pending == null && !isFenced;
    }

    /**
     * Reads the newest head.
     *
     * @throws LogKVException.Corruption if it is corrupt, or missing although there are backups
     * @throws IllegalArgumentException if the key is wrong
     */
    Head load() throws IOException {
        int missing = 0;
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            List<String> names = names();
            if (!names.isEmpty()) {
                byte[] stored = storage.get(names.getLast(), 0, Integer.MAX_VALUE);
                if (stored != null) {
                    current = decode(names.getLast(), stored);
                    return current.head;
                }
            } else if (objects.names("").stream().noneMatch(RepositoryFiles::isBackupChunk)) {
                current = new Link(0, Head.EMPTY, new byte[0]);
                return current.head;
            } else if (++missing > 2) { // a listing need not be atomic
                throw new LogKVException.Corruption(Head.PREFIX + "*", 0, "the file is missing");
            }
        }
        throw new IOException("its head changes faster than it can be read");
    }

    private Link decode(String name, byte[] stored) {
        if (stored.length >= Envelope.BYTES && Head.isPlain(stored) == objects.isEncrypted()) {
            throw objects.keyMismatch();
        }
        try {
            return new Link(
                    Head.number(name),
                    Head.read(objects.unseal(name, stored), Head.number(name)),
                    stored);
        } catch (KeyException e) {
            throw new IllegalArgumentException(
                    "wrong key for %s: %s".formatted(storage.location(), e.getMessage()), e);
        }
    }

    /** Takes the register over, which fences off its writer. */
    void claim(Head.Claim claim) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            Link next = link(claim.apply(load()).claimed());
            if (create(next)) {
                boolean isOverwritten = storage.putIfAbsent(next.name(), next.stored);
                if (isNewest(next)) {
                    deleteObsolete();
                    if (isOverwritten) {
                        throw new IOException(
                                "the storage ignores conditional writes (If-None-Match), so two writers could corrupt the backups");
                    }
                    current = next;
                    return;
                }
            }
        }
        throw new IOException("its head changes faster than it can be taken over");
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
        pending = link(next);
        complete(pending);
    }

    /**
     * Completes a pending commit, and checks with a listing that no other writer has taken over.
     */
    void confirm() throws IOException {
        if (pending != null && !isFenced) {
            complete(pending);
        }
        if (isFenced || !isNewest(current)) {
            throw fenced();
        }
        deleteObsolete();
    }

    private void complete(Link next) throws IOException {
        if (!create(next) || !exists(current, IDENTITY_BYTES)) {
            throw fenced();
        }
        obsolete.add(current.name());
        current = next;
        pending = null;
        deleteObsolete();
    }

    private Link link(Head head) {
        long number = current.number + 1;
        return new Link(
                number, head, objects.seal(Head.name(number), head.toBytes(number, writer)));
    }

    /** A retry after a lost reply finds the writer's own bytes. */
    private boolean create(Link link) throws IOException {
        return storage.putIfAbsent(link.name(), link.stored) || exists(link, link.stored.length);
    }

    private boolean exists(Link link, int bytes) throws IOException {
        return Arrays.equals(storage.get(link.name(), 0, bytes), Arrays.copyOf(link.stored, bytes));
    }

    private boolean isNewest(Link link) throws IOException {
        List<String> names = names();
        if (names.isEmpty() || !names.getLast().equals(link.name())) {
            return false;
        }
        obsolete.addAll(names.subList(0, names.size() - 1));
        return true;
    }

    private void deleteObsolete() throws IOException {
        while (!obsolete.isEmpty()) {
            storage.delete(List.of(obsolete.first()));
            obsolete.removeFirst();
        }
    }

    private List<String> names() throws IOException {
        return objects.names(Head.PREFIX).stream().filter(Head::isName).toList();
    }

    private LogKVException.Locked fenced() {
        isFenced = true;
        return new LogKVException.Locked(
                "another writer has taken over the backups in %s, so this one is fenced off"
                        .formatted(storage.location()),
                null);
    }
}
