package dev.logkv.cli.migrate.connect;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The types whose values are flat sequences of elements, with the commands for each. */
public enum ValueType {
    STRING("GETRANGE", "SETRANGE", "STRLEN", "", 1),
    LIST("LRANGE", "RPUSH", "LLEN", "", 1),
    HASH("HSCAN", "HSET", "HLEN", "HMGET", 2),
    SET("SSCAN", "SADD", "SCARD", "SMISMEMBER", 1),
    ZSET("ZSCAN", "ZADD", "ZCARD", "ZMSCORE", 2);

    /** The cursor of the first page. */
    public static final String START = "0";

    /** The bytes of a string that count as one element of a page. */
    private static final int STRING_UNIT_BYTES = 128;

    /**
     * The size at which a command is split. It is far below any server's limit, even if the server
     * stores each element twice.
     */
    private static final long REQUEST_BYTES = 64 << 10;

    /**
     * A part of a value.
     *
     * @param items for a string, one byte range; for a list or set, elements; for a hash or sorted
     *     set, members alternating with their values or scores
     * @param next the cursor of the next page, or null
     * @param deadlines the expiry times of a hash's fields, or empty if they were not read
     */
    public record Page(
            String cursor, List<byte[]> items, @Nullable String next, List<Long> deadlines) {
        public Page(String cursor, List<byte[]> items, @Nullable String next) {
            this(cursor, items, next, List.of());
        }

        public long deadline(int field) {
            return deadlines.isEmpty() ? Clocks.NEVER : deadlines.get(field);
        }

        public boolean hasDeadlines() {
            return deadlines.stream().anyMatch(deadline -> deadline != Clocks.NEVER);
        }
    }

    private final String read;
    private final String write;
    private final String length;
    private final String lookup;

    /** The number of page items per element: 2 if a member has a value or score, or else 1. */
    private final int width;

    ValueType(String read, String write, String length, String lookup, int width) {
        this.read = read;
        this.write = write;
        this.length = length;
        this.lookup = lookup;
        this.width = width;
    }

    /** Returns the type for a reply to {@code TYPE}, or null. */
    public static @Nullable ValueType named(String name) {
        return switch (name) {
            case "string" -> STRING;
            case "list" -> LIST;
            case "hash" -> HASH;
            case "set" -> SET;
            case "zset" -> ZSET;
            default -> null;
        };
    }

    /** Returns whether page cursors are indexes, which are valid in both source and target. */
    public boolean isIndexed() {
        return this == STRING || this == LIST;
    }

    public Request length(byte[] key) {
        return Request.of(length, key);
    }

    public Request read(byte[] key, String cursor, int count) {
        return isIndexed()
                ? Request.of(read, key, cursor, Long.parseLong(cursor) + span(count) - 1)
                : Request.of(read, key, cursor, "COUNT", count);
    }

    /** Reads the reply to {@link #read}. */
    public Page page(Reply reply, String cursor, int count) {
        if (!isIndexed()) {
            String next = reply.at(0).text();
            return new Page(cursor, reply.at(1).strings(), next.equals(START) ? null : next);
        }
        List<byte[]> items = items(reply);
        int size = extent(items);
        return new Page(
                cursor,
                items,
                size < span(count) ? null : Long.toString(Long.parseLong(cursor) + size));
    }

    /** Returns the command that reads the same range of a string or list as the given page. */
    public Request readRange(byte[] key, Page page) {
        return Request.of(
                read,
                key,
                page.cursor(),
                Long.parseLong(page.cursor()) + Math.max(0, extent(page.items()) - 1));
    }

    /** Reads a range of a string or a list. */
    public List<byte[]> items(Reply range) {
        return this == STRING ? List.of(range.bytes()) : range.strings();
    }

    /** Returns the length of a page's items: in bytes for a string, otherwise in elements. */
    public int extent(List<byte[]> items) {
        return this == STRING ? items.getFirst().length : items.size() / width;
    }

    private int span(int count) {
        return this == STRING ? count * STRING_UNIT_BYTES : count;
    }

    /** Returns the commands that add a page to a key. */
    public List<Request> write(byte[] key, Page page) {
        List<byte[]> items = page.items();
        return switch (this) {
            case STRING -> List.of(Request.of(write, key, page.cursor(), items.getFirst()));
            case ZSET -> split(write, key, items, i -> List.of(items.get(i + 1), items.get(i)));
            default -> split(write, key, items, i -> items.subList(i, i + width));
        };
    }

    /** Returns the commands that look up the members of a page. */
    public List<Request> lookUp(byte[] key, Page page) {
        return split(lookup, key, page.items(), i -> List.of(page.items().get(i)));
    }

    private List<Request> split(
            String command, byte[] key, List<byte[]> items, IntFunction<List<byte[]>> arguments) {
        List<Request> requests = new ArrayList<>();
        for (int i = 0; i < items.size(); i += width) {
            List<byte[]> element = arguments.apply(i);
            long bytes = -key.length;
            for (byte[] argument : element) {
                bytes += argument.length;
            }
            if (requests.isEmpty() || requests.getLast().bytes() + bytes > REQUEST_BYTES) {
                requests.add(Request.of(command, key));
            }
            requests.getLast().add(element.toArray());
        }
        return requests;
    }

    /** Returns whether the replies to {@link #lookUp} have all elements of the page. */
    public boolean isFound(Page page, List<Reply> replies) {
        Iterator<Reply> found = replies.stream().flatMap(reply -> reply.list().stream()).iterator();
        for (int i = 0; i < page.items().size(); i += width) {
            Reply reply = found.next();
            boolean isEqual =
                    this == SET
                            ? reply.number() == 1
                            : !reply.isNull()
                                    && value(reply.bytes()).equals(value(page.items().get(i + 1)));
            if (!isEqual) {
                return false;
            }
        }
        return true;
    }

    /**
     * Converts a hash value or a score to a form that {@code equals} can compare. Scores are
     * parsed, because servers format them differently. Adding 0.0 normalizes -0.0.
     */
    private Object value(byte[] item) {
        if (this != ZSET) {
            return ByteBuffer.wrap(item);
        }
        String score = new String(item, StandardCharsets.US_ASCII);
        return Double.parseDouble(score.replace("inf", "Infinity")) + 0.0;
    }
}
