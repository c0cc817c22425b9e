package dev.logkv.server.type;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.engine.serving.ServingBucket;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Caller;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.keyspace.CommandTrace;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.keyspace.RoundState;
import dev.logkv.server.rank.RankCache;
import dev.logkv.server.rank.RankIndex;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.Write;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.StoreCommitter;
import dev.logkv.server.type.hash.HashCommands;
import dev.logkv.server.type.list.ListCommands;
import dev.logkv.server.type.set.SetCommands;
import dev.logkv.server.type.stream.StreamCommands;
import dev.logkv.server.type.stream.StreamNodeLimits;
import dev.logkv.server.type.zset.SortedSetCommands;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;

/**
 * Runs the handlers of the collections' commands in rounds of an exact size, one millisecond apart,
 * and counts what they ask of the store. It has no lane, whose rounds depend on timing.
 */
final class CountedRounds implements AutoCloseable {

    /**
     * The means per command.
     *
     * @param reads point reads
     * @param seeks cursors opened
     * @param steps entries that cursors have passed
     * @param writes puts, tombstones and range tombstones
     * @param bytes the keys and values of those
     */
    record Work(double reads, double seeks, double steps, double writes, double bytes) {}

    private final LogKV store = LogKV.inMemory();
    private final StoreCommitter committer = new StoreCommitter(store, Durability.BUFFERED);
    private final Overlay overlay = new Overlay(counted(LogKV.class, store), Long.MAX_VALUE);
    private final Keyspace keyspace = new Keyspace(overlay, 0);
    private final CommandTable table = new CommandTable();
    private final ReplyBuffer reply = new ReplyBuffer(1 << 20);

    /** The handlers only ask it for the database. */
    private final Caller caller = proxy(Caller.class, (_, _, _) -> 0);

    private long millis = 1_800_000_000_000L;
    private double reads;
    private double seeks;
    private double steps;
    private double writes;
    private double bytes;

    CountedRounds() {
        this(1 << 24);
    }

    CountedRounds(long rankBytes) {
        keyspace.beginRound(
                millis,
                RoundState.STANDALONE.with(new RankIndex(new RankCache(rankBytes), overlay)));
        var _ = keyspace.switchTo(new CommandTrace(1));
        HashCommands.declare(table);
        ListCommands.declare(table);
        SetCommands.declare(table);
        SortedSetCommands.declare(table);
        StreamCommands.declare(table, new StreamNodeLimits());
        Layout.initialize(overlay);
        commit();
        // Replace the random hash key at the marker's end, so that the counts repeat.
        Bucket state = store.bucket(Layout.STATE);
        byte[] marker = Objects.requireNonNull(state.get(Text.bytes("layout")));
        Arrays.fill(marker, marker.length - 16, marker.length, (byte) 0);
        state.put(Text.bytes("layout"), marker);
    }

    /** Runs the commands with the indexes from 0 on, whose words are separated by spaces. */
    Work run(int count, int perRound, IntFunction<String> commands) {
        reads = seeks = steps = writes = bytes = 0;
        for (int first = 0; first < count; first += perRound) {
            keyspace.beginRound(millis++, keyspace.round());
            for (int i = first; i < Math.min(count, first + perRound); i++) {
                run(commands.apply(i));
            }
            commit();
        }
        return new Work(reads / count, seeks / count, steps / count, writes / count, bytes / count);
    }

    /**
     * Runs a command, and returns the strings of its array reply, which must have no line breaks.
     */
    List<String> list(String command) {
        run(1, 1, _ -> command);
        return new String(reply.toByteArray(), StandardCharsets.ISO_8859_1)
                .lines()
                .filter(line -> !line.matches("[*$].*"))
                .toList();
    }

    @Override
    public void close() {
        store.close();
    }

    private void run(String command) {
        byte[][] request =
                Arrays.stream(command.split(" ")).map(Text::bytes).toArray(byte[][]::new);
        reply.clear();
        reply.begin(false);
        overlay.begin();
        var call = new Call(table.find(request), request, caller, keyspace, reply, null);
        call.command().run(call);
        overlay.release();
        keyspace.events().clear();
    }

    private void commit() {
        Effects effects = overlay.drain();
        for (Effects.Changes changes : effects.buckets()) {
            writes += changes.writes().size() + changes.deletedRanges().size();
            for (Write write : changes.writes()) {
                bytes += write.bytes() - Write.OVERHEAD_BYTES;
            }
            for (Range range : changes.deletedRanges()) {
                bytes += range.from().length + range.to().length;
            }
        }
        committer.commit(effects).join();
    }

    private <T> T counted(Class<T> type, Object target) {
        return proxy(
                type,
                (_, method, arguments) -> {
                    switch (method.getName()) {
                        case "read" -> reads++;
                        case "scan" -> seeks++;
                        case "next" -> steps++;
                        default -> {}
                    }
                    return switch (method.invoke(target, arguments)) {
                        case Bucket bucket -> counted(ServingBucket.class, bucket);
                        case Cursor cursor -> counted(Cursor.class, cursor);
                        case Object other -> other;
                        case null -> null;
                    };
                });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
