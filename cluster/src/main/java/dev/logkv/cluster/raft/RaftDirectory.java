package dev.logkv.cluster.raft;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.cluster.base.UnusableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;

/**
 * Ratis's files of one replica: its vote, its configuration and its log. The methods that change or
 * read the log require that the group is not running.
 *
 * <p>Dropping a log gives up entries that this replica has acknowledged, which is safe only while
 * its store has them. The file {@code floor} therefore records the store's applied index before the
 * log is dropped, and an older store, such as a restored backup, is refused from then on.
 */
public record RaftDirectory(Path root, ShardId shard) {
    /** Returns whether a directory contains a segment of any group's log. */
    public static boolean hasLog(Path root) throws IOException {
        if (!Files.isDirectory(root)) {
            return LogSegmentPath.matchLogSegment(root) != null;
        }
        for (String name : DurableFiles.list(root)) {
            if (hasLog(root.resolve(name))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the replica has a vote and a log. If not, it must not be a voter. */
    public boolean exists() {
        return voteFile().exists();
    }

    /** Creates the files, with an empty log. A crash leaves all or nothing. */
    public void create(LogEntry configuration) throws IOException {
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
     * Returns the minimum applied index that a store needs to continue from this log. An older
     * store would lack entries that the log has already dropped.
     */
    public long indexMin() throws IOException {
        byte[] floor = DurableFiles.read(floorFile());
        List<LogSegmentPath> segments = segments();
        return Math.max(
                floor == null ? -1 : new Decoder(floor, floorFile().toString()).getLong(),
                segments.isEmpty() ? -1 : startOf(segments.getFirst()) - 1);
    }

    /**
     * Prepares the log so that it continues from a store's last applied entry. A log that ends
     * before the store's last entry, or disagrees with it, is deleted: each of its entries is then
     * either in the store or can never commit. The vote is kept, or {@linkplain VoteFile repaired}.
     *
     * @param applied the store's last entry
     * @param configuration the last configuration that the store has applied, or null if there is
     *     none
     * @throws UnusableException if the store is too old for the log
     */
    public void alignWith(LogPosition applied, @Nullable LogEntry configuration)
            throws IOException, UnusableException {
        repairTail();
        voteFile().repair(this::lastTerm);
        if (applied.index() < indexMin()) {
            throw new UnusableException("the store is older than the start of the Raft log");
        }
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
    public void readLog(Consumer<LogEntry> reader) throws IOException {
        repairTail();
        for (LogSegmentPath segment : segments()) {
            read(segment, reader);
        }
    }

    public long logBytes() throws IOException {
        try (Stream<Path> files = Files.list(current())) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    VoteFile voteFile() {
        return new VoteFile(current());
    }

    private long lastTerm() throws IOException {
        var term = new AtomicLong();
        readLog(entry -> term.set(entry.position().term()));
        return term.get();
    }

    private void repairTail() throws IOException {
        for (LogSegmentPath segment : segments()) {
            if (segment.getPath().toFile().getName().startsWith("log_inprogress_")) {
                TornTail.repair(segment.getPath());
            }
        }
    }

    private boolean continues(LogPosition applied) throws IOException {
        for (LogSegmentPath segment : segments().reversed()) {
            if (startOf(segment) <= applied.index()) {
                var found = new AtomicBoolean();
                read(
                        segment,
                        entry -> found.compareAndSet(false, entry.position().equals(applied)));
                return found.get();
            }
        }
        return !segments().isEmpty();
    }

    /**
     * Overwrites Ratis's configuration file with the voters that apply before the log is replayed.
     * The existing content may be uncommitted or stale, because Ratis writes the file from two
     * threads, and only logs a failed write.
     */
    private void save(LogEntry configuration) throws IOException {
        DurableFiles.replace(current().resolve("raft-meta.conf"), configuration.encode());
    }

    private List<LogSegmentPath> segments() throws IOException {
        try (Stream<Path> files = Files.list(current())) {
            return files.map(LogSegmentPath::matchLogSegment)
                    .filter(Objects::nonNull)
                    .sorted(Comparator.comparing(LogSegmentPath::getStartEnd))
                    .toList();
        }
    }

    /**
     * Returns a segment's first index. It is parsed from the file name, because Ratis does not
     * expose it.
     */
    private static long startOf(LogSegmentPath segment) {
        return Long.parseLong(
                segment.getPath().toFile().getName().replaceFirst("\\D*(\\d+).*", "$1"));
    }

    private static void read(LogSegmentPath segment, Consumer<LogEntry> reader) throws IOException {
        LogSegment.readSegmentFile(
                segment.getPath().toFile(),
                segment.getStartEnd(),
                RaftSettings.ENTRY_LIMIT,
                RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION,
                null,
                entry -> reader.accept(new LogEntry(entry)));
    }

    private Path floorFile() {
        return group().resolve("floor");
    }

    private Path group() {
        return root.resolve(shard.group().toString());
    }

    private Path current() {
        return group().resolve("current");
    }
}
