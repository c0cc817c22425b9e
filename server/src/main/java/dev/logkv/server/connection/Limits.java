package dev.logkv.server.connection;

/**
 * The server's limits. The sizes are fractions of its memory, chosen so that the largest request,
 * its copies on the way into the log, and the largest reply fit together.
 *
 * @param clientsMax the maximum number of connections
 * @param bulkBytesMax the maximum size of one argument
 * @param commandBytesMax the limit for one command or transaction, applied separately to its
 *     writes, its working memory and its reply
 * @param totalBytesMax the limit for all clients together, applied separately to their input and
 *     their unread output
 * @param roundNanosMax the time after which a round (a batch of commands that commit together)
 *     serves no further client
 * @param shardThreads the number of threads that run commands in addition to the event loop
 */
public record Limits(
        int clientsMax,
        int bulkBytesMax,
        int commandBytesMax,
        long totalBytesMax,
        long roundNanosMax,
        int shardThreads) {

    /** Redis's limit for a string. */
    private static final int BULK_BYTES_MAX = 512 << 20;

    private static final int COMMAND_BYTES_MAX = 1 << 30;

    public static Limits of(
            int clientsMax, long memoryBytes, long roundNanosMax, int shardThreads) {
        return new Limits(
                clientsMax,
                (int) Math.min(memoryBytes / 12, BULK_BYTES_MAX),
                (int) Math.min(memoryBytes / 11, COMMAND_BYTES_MAX),
                memoryBytes / 4,
                roundNanosMax,
                shardThreads);
    }

    /**
     * Returns the size of the replies up to which a turn (a short pipeline) is never interrupted.
     */
    public long contiguousBytes() {
        return Math.min(1 << 20, commandBytesMax);
    }

    /** Returns the size of the replies after which a turn gets no further large reply. */
    public long turnBytesMax() {
        return Math.max(commandBytesMax / 4, contiguousBytes());
    }

    /** Returns the limit for one client's unread output: twice the largest reply. */
    public long clientOutputBytesMax() {
        return 2L * commandBytesMax;
    }

    /** Returns the limit for what one client has sent or queued. */
    public long inputBytesMax() {
        return totalBytesMax / 5 * 4;
    }

    /** Returns the limit for a transaction's commands, which leaves room for further input. */
    public long transactionBytesMax() {
        return totalBytesMax / 4 * 3;
    }

    /** Returns the memory budget for rank trees, which index positions in large sorted sets. */
    public long rankBytesMax() {
        return totalBytesMax / 4;
    }

    /** Returns each shard thread's part of {@link #commandBytesMax}. */
    public long shareBytes() {
        return commandBytesMax / (2L * Math.max(1, shardThreads));
    }
}
