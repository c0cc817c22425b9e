package dev.logkv.server.type.bucket;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.READ_WRITE;
import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.spi.Write;
import dev.logkv.server.storage.BucketView;
import dev.logkv.server.storage.Cell;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.Scan;
import dev.logkv.server.type.SetOptions;
import dev.logkv.server.type.TimeForm;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The {@code KV.*} commands, which work on the store's ordinary buckets. They check the store's
 * limits themselves, because a batch that the store rejects would fail all commands that commit
 * with it.
 */
public final class BucketCommands {
    /** The syntax that {@link #bounds} parses. */
    public static final String BOUNDS = "[PREFIX prefix] [FROM key] [TO key]";

    private BucketCommands() {}

    public static void declare(CommandTable table) {
        Rows group = table.group(Group.BUCKET);
        group.read("kv.get", 3, "bucket key")
                .bucket(READ)
                .ordinary(FAST)
                .runs(call -> call.reply().bulk(bucket(call).get(key(call, 2))));
        group.grow("kv.put", -4, "bucket key value [NX | XX] [" + TimeForm.SYNTAX + "]")
                .bucket(WRITE)
                .ordinary(FAST)
                .runs(BucketCommands::put);
        group.write("kv.del", -3, "bucket key [key ...]")
                .bucket(WRITE)
                .ordinary(FAST)
                .runs(BucketCommands::delete);
        group.grow("kv.cas", -4, "bucket key expected [value [" + TimeForm.SYNTAX + "]]")
                .bucket(READ_WRITE)
                .ordinary(FAST)
                .runs(BucketCommands::compareAndSet);
        group.write("kv.delrange", -4, "bucket " + BOUNDS)
                .bucket(WRITE)
                .dangerous()
                .runs(BucketCommands::deleteRange);
        group.read(
                        "kv.scan",
                        -2,
                        "bucket " + BOUNDS + " [AFTER key] [REV] [LIMIT count] [WITHEXPIRY]")
                .bucket(READ)
                .ordinary()
                .runs(BucketCommands::scan);
        group.read("kv.buckets", 1, "").allBuckets().ordinary().runs(BucketCommands::buckets);
    }

    /** Parses the name of a bucket that is not reserved. */
    public static String bucketName(Call call, int index) {
        String name;
        try {
            name =
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(
                                    ByteBuffer.wrap(
                                            limited(
                                                    call,
                                                    index,
                                                    "bucket name",
                                                    LogKV.BUCKET_NAME_BYTES_MAX)))
                            .toString();
        } catch (CharacterCodingException e) {
            throw new CommandException("ERR the bucket name is not valid UTF-8");
        }
        if (call.keyspace().isReserved(name)) {
            throw new CommandException(
                    "ERR the bucket '"
                            + name
                            + "' is reserved for "
                            + (Layout.isReserved(name) ? "Redis keys" : "the cluster"));
        }
        return name;
    }

    /** Parses the arguments from an index on as bounds, and returns their intersection. */
    public static Range bounds(Call call, int from) {
        Range range = Range.all();
        for (int i = from; i < call.count(); i += 2) {
            range = narrow(range, call, i);
        }
        return range;
    }

    private static void put(Call call) {
        SetOptions options = SetOptions.parse(call, 4, Set.of("NX", "XX"));
        BucketView bucket = bucket(call);
        if (!options.words().isEmpty() && options.forbids(bucket.contains(key(call, 2)))) {
            call.reply().nil();
        } else {
            write(call, bucket, call.argument(3), options.deadline());
            call.reply().ok();
        }
    }

    private static void delete(Call call) {
        BucketView bucket = bucket(call);
        long count = 0;
        for (int i = 2; i < call.count(); i++) {
            if (bucket.contains(key(call, i))) {
                bucket.delete(key(call, i));
                count++;
            }
        }
        call.reply().integer(count);
    }

    /**
     * Replaces a key's value if it equals the expected value. If no new value is given, deletes the
     * key instead.
     */
    private static void compareAndSet(Call call) {
        long deadline = SetOptions.parse(call, 5, Set.of()).deadline();
        BucketView bucket = bucket(call);
        boolean matches = Arrays.equals(bucket.get(key(call, 2)), call.argument(3));
        if (matches) {
            write(call, bucket, call.count() > 4 ? call.argument(4) : null, deadline);
        }
        call.reply().integer(matches);
    }

    private static void write(
            Call call, BucketView bucket, byte @Nullable [] value, long deadline) {
        boolean live = deadline == Write.NO_DEADLINE || deadline > call.now();
        if (live && value != null) {
            try {
                bucket.checkPut();
            } catch (IllegalStateException e) {
                throw new CommandException("ERR " + e.getMessage());
            }
        }
        bucket.write(new Cell(key(call, 2)), live ? value : null, deadline);
    }

    private static void deleteRange(Call call) {
        Range range = bounds(call, 2);
        BucketView bucket = bucket(call);
        if (bucket.exists()) {
            bucket.deleteRange(range);
        }
        call.reply().ok();
    }

    /**
     * Replies with alternating keys and values, also in RESP3, whose maps have no order. {@code
     * WITHEXPIRY} adds the deadline after each value.
     */
    private static void scan(Call call) {
        Range range = Range.all();
        byte[] after = null;
        boolean reversed = false;
        boolean withExpiry = false;
        long limit = Long.MAX_VALUE;
        for (int i = 2; i < call.count(); i++) {
            switch (call.keyword(i)) {
                case "REV" -> reversed = true;
                case "WITHEXPIRY" -> withExpiry = true;
                case "AFTER" -> after = key(call, ++i);
                case "LIMIT" -> limit = call.nonNegative(++i);
                default -> range = narrow(range, call, i++);
            }
        }
        range = reversed ? range.reversed() : range;
        ReplyBuffer reply = call.reply();
        long start = reply.mark();
        long count = 0;
        try (Scan scan = bucket(call).scan(after == null ? range : range.after(after))) {
            for (; count < limit && scan.next(); count++) {
                reply.bulk(scan.key());
                reply.bulk(scan.value());
                if (withExpiry) {
                    reply.integer(scan.deadline());
                }
            }
        }
        long elements = (withExpiry ? 3 : 2) * count;
        reply.insert(start, () -> reply.array(elements));
    }

    /** Intersects a range with the bound that starts at an argument. */
    private static Range narrow(Range range, Call call, int index) {
        Range bound =
                switch (call.keyword(index)) {
                    case "PREFIX" -> Range.prefix(key(call, index + 1));
                    case "FROM" -> Range.from(key(call, index + 1));
                    case "TO" -> Range.to(key(call, index + 1));
                    default -> throw CommandException.syntax();
                };
        // Null means unbounded and compares lowest, so the upper bound needs explicit null checks.
        boolean keepsFrom = Arrays.compareUnsigned(range.from(), bound.from()) >= 0;
        boolean keepsTo =
                bound.to() == null
                        || (range.to() != null
                                && Arrays.compareUnsigned(range.to(), bound.to()) <= 0);
        return Range.of((keepsFrom ? range : bound).from(), (keepsTo ? range : bound).to());
    }

    /**
     * Lists the bucket names. The default bucket, whose name is empty, is listed only if it has an
     * entry.
     */
    private static void buckets(Call call) {
        Overlay overlay = call.keyspace().overlay();
        Set<String> names = overlay.bucketNames();
        try (Scan scan = overlay.bucket("").at(call.now()).scan(Range.all())) {
            if (!scan.next()) {
                names.remove("");
            }
        }
        call.reply()
                .bulks(
                        names.stream()
                                .filter(name -> !call.keyspace().isReserved(name))
                                .map(name -> name.getBytes(StandardCharsets.UTF_8))
                                .filter(name -> call.keyspace().slots().contains(Slots.of(name)))
                                .filter(call.caller()::maySeeBucket)
                                .sorted(Arrays::compareUnsigned)
                                .toList());
    }

    private static BucketView bucket(Call call) {
        return call.keyspace().overlay().bucket(bucketName(call, 1)).at(call.now());
    }

    private static byte[] key(Call call, int index) {
        return limited(call, index, "key", LogKV.KEY_BYTES_MAX);
    }

    private static byte[] limited(Call call, int index, String subject, int bytesMax) {
        byte[] argument = call.argument(index);
        if (argument.length > bytesMax) {
            throw new CommandException(
                    String.format(
                            Locale.ROOT,
                            "ERR the %s is %,d bytes; must be at most %,d",
                            subject,
                            argument.length,
                            bytesMax));
        }
        return argument;
    }
}
