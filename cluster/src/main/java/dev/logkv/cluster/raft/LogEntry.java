package dev.logkv.cluster.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.jspecify.annotations.Nullable;

/** An entry of a Raft log: proposed data, a configuration of voters, or neither. Immutable. */
public final class LogEntry {
    private final LogEntryProto proto;

    LogEntry(LogEntryProto proto) {
        this.proto = proto;
    }

    /** Returns the configuration with which a new group starts. */
    public static LogEntry firstConfiguration(List<Voter> founders) {
        var voters = RaftConfigurationProto.newBuilder();
        founders.forEach(founder -> voters.addPeers(founder.toRatis().getRaftPeerProto()));
        return new LogEntry(LogEntryProto.newBuilder().setConfigurationEntry(voters).build());
    }

    /** Reads what {@link #encode} has written. */
    public static LogEntry decode(byte[] bytes) {
        try {
            return new LogEntry(LogEntryProto.parseFrom(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a copy of this configuration entry with another term and index. */
    public LogEntry at(LogPosition position) {
        return new LogEntry(
                proto.toBuilder().setTerm(position.term()).setIndex(position.index()).build());
    }

    /**
     * Returns whether this is a joint configuration, which lists both the old and the new voters
     * during a membership change.
     */
    public boolean isJoint() {
        return proto.getConfigurationEntry().getOldPeersCount() > 0;
    }

    public long term() {
        return proto.getTerm();
    }

    public long index() {
        return proto.getIndex();
    }

    public LogPosition position() {
        return new LogPosition(term(), index());
    }

    public boolean isConfiguration() {
        return proto.hasConfigurationEntry();
    }

    /** Returns the bytes that were proposed, or null if Raft itself has added the entry. */
    public @Nullable ByteBuffer data() {
        return proto.hasStateMachineLogEntry()
                ? proto.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()
                : null;
    }

    /** Returns the length of {@link #encode}. */
    public int bytes() {
        return proto.getSerializedSize();
    }

    /** Returns the entry as Ratis's protobuf message. On disk: never change. */
    public byte[] encode() {
        return proto.toByteArray();
    }
}
