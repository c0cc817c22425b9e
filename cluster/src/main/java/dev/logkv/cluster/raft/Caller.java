package dev.logkv.cluster.raft;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;

/**
 * The Ratis client as which a node makes all its requests. The id is new at each start, so a call
 * number never matches an entry that an earlier run has left in a log. Thread-safe.
 */
final class Caller {
    private final ClientId id = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong(RaftGroup.NO_CALL);

    ClientId id() {
        return id;
    }

    long nextCall() {
        return calls.incrementAndGet();
    }

    /** Returns the call with which this client has proposed an entry, or none. */
    long callOf(LogEntryProto entry) {
        StateMachineLogEntryProto proposed = entry.getStateMachineLogEntry();
        return proposed.getClientId().equals(id.toByteString())
                ? proposed.getCallId()
                : RaftGroup.NO_CALL;
    }
}
