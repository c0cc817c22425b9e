package dev.logkv.server.connection;

import dev.logkv.server.connection.ClientState.Reason;
import dev.logkv.server.connection.ClientState.Waiting;
import java.util.ArrayDeque;

/**
 * One shard's part of a pipeline that a {@link Fanout} has split. An internal {@link Client}, the
 * <i>runner</i>, runs the branch's requests, so they are checked, delayed and redirected like any
 * other requests. The branch acts as the runner's transport, and each write carries exactly one
 * reply.
 */
public final class Branch implements Transport {
    private static final long NOT_POSTPONED = -1;

    private final Fanout fanout;
    private final Client runner;

    /** The committed replies that wait for those of other branches. */
    private final ArrayDeque<byte[]> held = new ArrayDeque<>();

    // The number and total size of the replies that are held or await their commit.
    private int unsentReplies;
    private long unsentBytes;

    /** The value of {@link #roomBytes} when the next request was postponed, or NOT_POSTPONED. */
    private long postponedBytes = NOT_POSTPONED;

    Branch(Fanout fanout) {
        this.fanout = fanout;
        runner = new Client(fanout.client(), this);
    }

    /** Returns how many more reply bytes this branch may buffer behind earlier replies. */
    public long roomBytes() {
        return Math.max(0, fanout.branchBytesMax() - unsentBytes);
    }

    /**
     * Returns the size limit of the next reply; unlimited if the reply can be sent at once. A tiny
     * reply does not interrupt a turn.
     */
    public long nextReplyBytesMax() {
        return unsentReplies == 0 && fanout.awaits(this)
                ? Long.MAX_VALUE
                : Math.max(roomBytes(), runner.isMidTurn() ? OutputRule.TINY_BYTES : 0);
    }

    /**
     * Makes the runner wait, because its next reply did not fit. It runs again once the available
     * room has more than doubled.
     */
    public void awaitRoom() {
        postponedBytes = roomBytes();
        runner.beginWait(new Waiting(Reason.FANOUT, 0, () -> postponedBytes = NOT_POSTPONED));
    }

    @Override
    public void write(byte[] bytes, int from, int count) {
        fanout.receive(this, bytes, from, count);
    }

    @Override
    public void flush() {
        fanout.flush();
    }

    @Override
    public void setReading(boolean reading) {
        // The runner has all its requests from the start.
    }

    @Override
    public void close() {
        fanout.client().disconnect(null);
    }

    @Override
    public void abort() {
        close();
    }

    @Override
    public String remoteAddress() {
        return fanout.client().transport().remoteAddress();
    }

    @Override
    public String localAddress() {
        return fanout.client().transport().localAddress();
    }

    @Override
    public boolean isUnixSocket() {
        return fanout.client().transport().isUnixSocket();
    }

    @Override
    public boolean isInProcess() {
        return fanout.client().transport().isInProcess();
    }

    Fanout fanout() {
        return fanout;
    }

    Client runner() {
        return runner;
    }

    ArrayDeque<byte[]> held() {
        return held;
    }

    boolean hasUnsentReplies() {
        return unsentReplies > 0;
    }

    void countQueued(int bytes) {
        unsentReplies++;
        unsentBytes += bytes;
    }

    /**
     * Subtracts a written reply. The byte count is reset after the last reply, because a failed
     * commit replaces replies with errors of a different size.
     */
    void countWritten(int bytes) {
        unsentBytes = --unsentReplies == 0 ? 0 : Math.max(0, unsentBytes - bytes);
    }

    void resumeIfPostponed() {
        if (postponedBytes != NOT_POSTPONED && nextReplyBytesMax() > 2 * postponedBytes) {
            runner.resume();
        }
    }
}
