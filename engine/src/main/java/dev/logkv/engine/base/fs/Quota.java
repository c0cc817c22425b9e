package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * A limit on the total size of a directory's files. Thread-safe.
 *
 * <p>A store needs free space to shrink. A store that was written without the limit may therefore
 * <i>borrow</i> space beyond the limit. This loan ends the first time that the store fits within
 * the limit.
 */
public final class Quota {
    /** The usual unit in which a file system allocates space. */
    private static final long BLOCK_BYTES = 4 << 10;

    /**
     * An allowance for the directory's own blocks, its lock files and other processes' {@code
     * *.hold} files.
     */
    private static final long OVERHEAD_BYTES = 128 << 10;

    /**
     * The size of the loan, as a multiple of the size of the existing files. It must cover
     * compactions, which reserve twice the size of their input.
     */
    private static final int LOAN_FACTOR = 4;

    /**
     * The space charged to one file, which follows the file through renames. Guarded by the quota.
     */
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

    /** Ends the loan permanently if at least {@code bytes} are free below the limit. */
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

    /**
     * Charges a file for growing to the offset {@code end}. Must be called before the write. Throws
     * a disk-full error if the quota would be exceeded.
     */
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
