package dev.logkv.cluster;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.SizeInBytes;

/**
 * Ratis's files of one replica: its vote, its configuration and its log. Except for {@link
 * #logBytes}, the methods require that the group is not running.
 */
record RaftDirectory(Path root, ShardId shard) {
    /** Returns whether the replica has a vote and a log. If not, it must not be a voter. */
    boolean exists() {
        return Files.exists(current().resolve("raft-meta"));
    }

    /** Creates the files, with an empty log. A crash leaves all or nothing. */
    void create(LogEntryProto configuration) throws IOException {
        Path next = root.resolveSibling("raft.new");
        DurableFiles.deleteTree(next);
        DurableFiles.deleteTree(root);
        var created = new RaftDirectory(next, shard);
        DurableFiles.createDirectories(created.group());
        try (RaftStorage storage =
                StorageImplUtils.newRaftStorage(
                        created.group().toFile(),
                        SizeInBytes.ZERO,
                        RaftStorage.StartupOption.FORMAT,
                        RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION)) {
            storage.initialize();
        }
        created.save(configuration);
        DurableFiles.sync(created.group());
        DurableFiles.move(next, root);
    }

    /**
     * Returns the lowest applied index with which a store still covers what the log has dropped.
     */
    long indexMin() throws IOException {
        byte[] floor = DurableFiles.read(floorFile());
        List<LogSegmentPath> segments = segments();
        return Math.max(
                floor == null ? -1 : new Decoder(floor, floorFile().toString()).getLong(),
                segments.isEmpty() ? -1 : startOf(segments.getFirst()) - 1);
    }

    /**
     * Makes the log continue a store. A log that ends before the store's last entry, or disagrees
     * with it, is deleted: the store then has all that can be committed in it. The vote is kept.
     *
     * @throws UnusableException if the store is too old for the log
     */
    void alignWith(ReplicaStore store) throws IOException, UnusableException {
        repairTail();
        Applied applied = store.applied();
        if (applied.index() < indexMin()) {
            throw new UnusableException("the store is older than the start of the Raft log");
        }
        LogEntryProto configuration = store.configuration();
        if (configuration != null) {
            save(configuration);
        }
        if (!continues(applied)) {
            DurableFiles.write(floorFile(), new Encoder().putLong(applied.index()).toBytes());
            for (LogSegmentPath segment : segments().reversed()) {
                Files.delete(segment.getPath());
                DurableFiles.sync(current());
            }
        }
    }

    /** Passes all entries of the log to a reader, in order. */
    void readLog(Consumer<LogEntryProto> reader) throws IOException {
        repairTail();
        for (LogSegmentPath segment : segments()) {
            read(segment, reader);
        }
    }

    long logBytes() throws IOException {
        try (Stream<Path> files = Files.list(current())) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    private void repairTail() throws IOException {
        for (LogSegmentPath segment : segments()) {
            if (segment.getPath().toFile().getName().startsWith("log_inprogress_")) {
                TornTail.repair(segment.getPath());
            }
        }
    }

    private boolean continues(Applied applied) throws IOException {
        for (LogSegmentPath segment : segments().reversed()) {
            if (startOf(segment) <= applied.index()) {
                var found = new AtomicBoolean();
                read(
                        segment,
                        entry ->
                                found.compareAndSet(
                                        false,
                                        TermIndex.valueOf(entry).equals(applied.termIndex())));
                return found.get();
            }
        }
        return !segments().isEmpty();
    }

    /**
     * Stores the configuration from which the log's entries continue. What Ratis has left in the
     * file may be uncommitted or stale: it writes it from two threads, and only logs a failure.
     */
    private void save(LogEntryProto configuration) throws IOException {
        try (OutputStream out =
                new AtomicFileOutputStream(current().resolve("raft-meta.conf").toFile())) {
            configuration.writeTo(out);
        }
        DurableFiles.sync(current());
    }

    private List<LogSegmentPath> segments() throws IOException {
        try (Stream<Path> files = Files.list(current())) {
            return files.map(LogSegmentPath::matchLogSegment)
                    .filter(Objects::nonNull)
                    .sorted(Comparator.comparing(LogSegmentPath::getStartEnd))
                    .toList();
        }
    }

    /** Ratis keeps the index to itself, but it is the first number in the file's name. */
    private static long startOf(LogSegmentPath segment) {
        return Long.parseLong(
                segment.getPath().toFile().getName().replaceFirst("\\D*(\\d+).*", "$1"));
    }

    private static void read(LogSegmentPath segment, Consumer<LogEntryProto> reader)
            throws IOException {
        LogSegment.readSegmentFile(
                segment.getPath().toFile(),
                segment.getStartEnd(),
                RaftSettings.ENTRY_LIMIT,
                RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION,
                null,
                reader);
    }

    private Path floorFile() {
        return group().resolve("floor");
    }

    private Path group() {
        return root.resolve(shard.group().getUuid().toString());
    }

    private Path current() {
        return group().resolve("current");
    }
}
