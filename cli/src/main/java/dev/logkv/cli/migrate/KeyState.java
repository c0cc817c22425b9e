package dev.logkv.cli.migrate;

import dev.logkv.cli.migrate.ValueType.Page;
import dev.logkv.server.rdb.RdbElements;
import dev.logkv.server.rdb.RdbStream;
import dev.logkv.server.rdb.RdbValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What a key holds in the source: in a snapshot, in the payload of {@code DUMP}, or in the server.
 *
 * @param deadline on the source's clock, as {@code PEXPIRETIME} gives it
 * @param value null if the key is absent
 * @param server where it was scanned, and may expire while it is read; null if it is in RDB form
 * @param origin its name in the source, which differs while it has a temporary one in the target
 */
@SuppressWarnings("ArrayRecordComponent") // compared by identity
record KeyState(
        byte[] name,
        long deadline,
        @Nullable Value value,
        @Nullable KeyReader server,
        byte[] origin) {
    private static final int PAGE_BYTES = RdbElements.PART_BYTES;

    /** What an element counts in a page, besides its content. */
    private static final int ELEMENT_OVERHEAD_BYTES = 64;

    /** A value that can be read more than once. Reading it may throw a {@link Refusal}. */
    sealed interface Value {}

    record Stream(StreamView view) implements Value {}

    /**
     * A string or a flat collection.
     *
     * @param mayExpire whether it is a hash whose fields may have deadlines
     * @param length the bytes of a string, or the number of elements
     * @param pages passes each page to its argument
     */
    record Elements(
            ValueType type,
            boolean isOnePage,
            boolean mayExpire,
            LongSupplier length,
            Consumer<Consumer<Page>> pages)
            implements Value {}

    /** A value that no target can get. */
    record Unreadable(Refusal refusal) implements Value {
        static Unreadable ofType(String type) {
            return new Unreadable(new Refusal("the type " + type + " is not supported"));
        }
    }

    KeyState(byte[] name, long deadline, @Nullable Value value, @Nullable KeyReader server) {
        this(name, deadline, value, server, name);
    }

    /** Returns a key in RDB form. */
    static KeyState saved(
            byte[] name, long deadline, @Nullable RdbValue saved, ProgressReporter progress) {
        Value value =
                switch (saved) {
                    case null -> null;
                    case RdbElements elements -> elements.isVoid() ? null : elements(elements);
                    case RdbStream stream -> new Stream(new SavedStream(stream, progress));
                    case RdbValue.Foreign(String type) -> Unreadable.ofType(type);
                };
        return new KeyState(name, deadline, value, null);
    }

    KeyState named(byte[] inTarget) {
        return new KeyState(inTarget, deadline, value, server, origin);
    }

    boolean isOnePage() {
        return value instanceof Elements elements && elements.isOnePage();
    }

    /** Returns whether it has expired in the server, so that only a part may have been read. */
    boolean hasExpired() {
        return server != null
                && deadline >= 0
                && !isOnePage()
                && server.deadline(origin) == Clocks.ABSENT;
    }

    /** Returns how much earlier than in the target it may expire in the source. */
    long marginMillis() {
        return server == null ? 0 : Clocks.TOLERANCE_MILLIS;
    }

    /** The cursors of the pages are indexes. */
    private static Elements elements(RdbElements saved) {
        ValueType type =
                switch (saved.shape()) {
                    case STRING -> ValueType.STRING;
                    case LIST -> ValueType.LIST;
                    case SET -> ValueType.SET;
                    case ZSET -> ValueType.ZSET;
                    case HASH -> ValueType.HASH;
                };
        long overhead = type == ValueType.STRING ? 0 : saved.size() * ELEMENT_OVERHEAD_BYTES;
        return new Elements(
                type,
                saved.bytes() + overhead <= PAGE_BYTES,
                saved.hasDeadlines(),
                saved::size,
                visitor -> {
                    var pages = new Pages(type, visitor);
                    saved.forEach(pages::add);
                    pages.emit();
                });
    }

    private static final class Pages {
        private final ValueType type;
        private final Consumer<Page> visitor;
        private List<byte[]> items = new ArrayList<>();
        private List<Long> deadlines = new ArrayList<>();
        private long index;
        private long bytes;

        Pages(ValueType type, Consumer<Page> visitor) {
            this.type = type;
            this.visitor = visitor;
        }

        void add(RdbElements.Element element) {
            if (bytes >= PAGE_BYTES) {
                emit();
            }
            items.add(element.member());
            if (type == ValueType.HASH) {
                items.add(element.value());
                deadlines.add(element.deadline());
            } else if (type == ValueType.ZSET) {
                items.add(
                        Double.toString(element.score())
                                .replace("Infinity", "inf")
                                .getBytes(StandardCharsets.US_ASCII));
            }
            bytes +=
                    (long) ELEMENT_OVERHEAD_BYTES
                            + element.member().length
                            + element.value().length;
        }

        void emit() {
            visitor.accept(new Page(Long.toString(index), items, null, deadlines));
            index += type.extent(items);
            items = new ArrayList<>();
            deadlines = new ArrayList<>();
            bytes = 0;
        }
    }
}
