package dev.logkv.engine.fs;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * A limit on the total size of a directory's files. Thread-safe.
 *
 * <p>A store needs free space to shrink. One that was written without the limit may therefore
 * <i>borrow</i> space beyond it, until it has fitted once.
 */
public final class Quota {
    /** The usual unit in which a file system allocates space. */
    private static final long BLOCK_BYTES = 4 << 10;

    /** An allowance for the directory's own blocks, its lock files and other processes' holds. */
    private static final long OVERHEAD_BYTES = 128 << 10;

    /** What a store may borrow per byte that it has: compactions reserve twice their input. */
    private static final int LOAN_FACTOR = 4;

    /** The space of one file, whatever its name. Guarded by the quota. */
    static final class Account {
        private long bytes;
        private boolean isDeleted;
    }

    private final long bytesMax;
    private final Map<String, Account> accounts = new HashMap<>();
    private long usedBytes = OVERHEAD_BYTES;
    private long loanBytes;
    private boolean lends = true;

    Quota(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns the space below the limit; negative if the files exceed it. */
    public synchronized long ownFreeBytes() {
        return bytesMax - usedBytes;
    }

    public synchronized boolean lends() {
        return lends;
    }

    /** Enforces the limit from now on, if that leaves some space free. */
    public synchronized void endLoanIfFree(long bytes) {
        lends &= ownFreeBytes() < bytes;
    }

    long bytesMax() {
        return bytesMax;
    }

    synchronized long freeBytes() {
        long own = Math.min(ownFreeBytes(), Long.MAX_VALUE - loanBytes);
        return Math.max(0, own + (lends ? loanBytes : 0));
    }

    /** Counts a file that existed before the quota. */
    synchronized void countExisting(String name, long bytes) {
        Account account = accountOf(name);
        account.bytes = inBlocks(bytes);
        usedBytes += account.bytes;
        loanBytes += LOAN_FACTOR * account.bytes;
    }

    synchronized Account accountOf(String name) {
        return accounts.computeIfAbsent(name, ignored -> new Account());
    }

    /** Must precede a write that ends at an offset. Fails as a full disk does. */
    synchronized void charge(Account account, long end) throws IOException {
        long more = inBlocks(end) - account.bytes;
        if (more > 0 && !account.isDeleted) {
            if (more > freeBytes()) {
                throw FullDevice.error("the store has reached its diskBytesMax");
            }
            account.bytes += more;
            usedBytes += more;
        }
    }

    synchronized void renamed(String from, String to) {
        Account account = accountOf(from);
        accounts.remove(from);
        deleted(to);
        accounts.put(to, account);
    }

    synchronized void deleted(String name) {
        Account account = accounts.remove(name);
        if (account != null) {
            account.isDeleted = true;
            usedBytes -= account.bytes;
        }
    }

    private static long inBlocks(long bytes) {
        return Math.ceilDiv(bytes, BLOCK_BYTES) * BLOCK_BYTES;
    }
}
