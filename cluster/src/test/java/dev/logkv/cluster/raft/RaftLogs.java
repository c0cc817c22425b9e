package dev.logkv.cluster.raft;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** What tests need of a Raft log beyond the package's interface. */
public final class RaftLogs {
    private RaftLogs() {}

    public static LogEntry entry(long term, long index, byte[] data) {
        return new LogEntry(proto(term, index, data));
    }

    public static long nextIndex(RaftGroup group) {
        return group.division().getRaftLog().getNextIndex();
    }

    static LogEntryProto proto(long term, long index, byte[] data) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder()
                                .setLogData(ByteString.copyFrom(data)))
                .build();
    }

    /** Returns an entry as a segment stores it. */
    static byte[] framed(LogEntryProto entry) throws IOException {
        var out = new ByteArrayOutputStream();
        entry.writeDelimitedTo(out);
        var crc = new CRC32C();
        crc.update(out.toByteArray());
        new DataOutputStream(out).writeInt((int) crc.getValue());
        return out.toByteArray();
    }

    /** Makes a follower begin to wait with a timeout, as it does while its disk hangs. */
    public static void startElectionTimer(RaftGroup group, Duration timeout) {
        group.setElectionTimeout(timeout.toMillis());
        ElectionTimeout.restart(group.division());
    }

    public static long electionTimeoutMillis(RaftGroup group) {
        return group.division().properties().minRpcTimeoutMs();
    }
}
