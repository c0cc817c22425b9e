package dev.logkv.server.connection;

import dev.logkv.server.connection.ClientState.Reason;
import dev.logkv.server.connection.ClientState.Waiting;
import dev.logkv.server.connection.Request.Run;
import java.util.ArrayDeque;

/**
 * One shard's part of a {@link Fanout}. Its <i>runner</i> is a client of its own to admission and
 * the lanes, so its requests are checked, parked, paused and redirected like any others. The branch
 * is the runner's transport, and gets exactly one reply with each write.
 */
public final class Branch implements Transport {
    private static final long NOT_POSTPONED = -1;

    private final Fanout fanout;
    private final Client runner;

    /** The committed replies that wait for those of other branches. */
    private final ArrayDeque<byte[]> held = new ArrayDeque<>();

    // The replies that are held, or await their commit.
    private int unsentReplies;
    private long unsentBytes;

    /** The room that was too little for the next reply. */
    private long postponedBytes = NOT_POSTPONED;

    Branch(Fanout fanout) {
        this.fanout = fanout;
        runner = new Client(fanout.client(), this);
    }

    /** Returns the room for further replies that must wait for earlier ones. */
    public long roomBytes() {
        return Math.max(0, fanout.branchBytesMax() - unsentBytes);
    }

    /** Returns the room for the next reply, which is unlimited if no other precedes it. */
    public long nextReplyBytesMax() {
        return unsentReplies == 0 && fanout.awaits(this) ? Long.MAX_VALUE : roomBytes();
    }

    /** Makes an undone request wait until its reply has more than twice the room. */
    public void postpone(Run request) {
        postponedBytes = roomBytes();
        runner.input().hold(new Pending(request, null));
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

    void countQueued(int bytes) {
        unsentReplies++;
        unsentBytes += bytes;
    }

    /** The error of a failed commit has another size than the reply that it replaces. */
    void countWritten(int bytes) {
        unsentBytes = --unsentReplies == 0 ? 0 : Math.max(0, unsentBytes - bytes);
    }

    void resumeIfPostponed() {
        if (postponedBytes != NOT_POSTPONED && nextReplyBytesMax() > 2 * postponedBytes) {
            runner.endWait();
            runner.wake();
        }
    }
}
