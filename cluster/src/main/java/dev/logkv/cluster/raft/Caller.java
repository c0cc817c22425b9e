package dev.logkv.cluster.raft;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;

/**
 * The Ratis client id and call ids for all requests of this node. The client id is new at each
 * start, so a call never matches an entry that an earlier run has left in a log. Thread-safe.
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

    /**
     * Returns an entry's call id if this client proposed it, otherwise {@link RaftGroup#NO_CALL}.
     */
    long callOf(LogEntryProto entry) {
        StateMachineLogEntryProto proposed = entry.getStateMachineLogEntry();
        return proposed.getClientId().equals(id.toByteString())
                ? proposed.getCallId()
                : RaftGroup.NO_CALL;
    }
}
