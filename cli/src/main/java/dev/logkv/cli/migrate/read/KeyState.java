package dev.logkv.cli.migrate.read;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.migrate.connect.Clocks;
import dev.logkv.cli.migrate.connect.ValueType;
import dev.logkv.cli.migrate.connect.ValueType.Page;
import dev.logkv.cli.migrate.report.ProgressReporter;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.server.rdb.RdbDocument;
import dev.logkv.server.rdb.RdbElements;
import dev.logkv.server.rdb.RdbException;
import dev.logkv.server.rdb.RdbStream;
import dev.logkv.server.rdb.RdbValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A source key's value and expiry time, read from a snapshot, a {@code DUMP} payload or a live
 * server.
 *
 * @param name the name under which the key is written to the target
 * @param deadline the expiry time on the source's clock, as {@code PEXPIRETIME} returns it
 * @param value the value, or null if the key is absent
 * @param server the reader for the live server, where the key may expire while it is being read;
 *     null if the key comes from RDB data
 * @param origin the key's name in the source; differs from {@code name} if that is a temporary name
 */
@SuppressWarnings("ArrayRecordComponent") // compared by identity
public record KeyState(
        byte[] name,
        long deadline,
        @Nullable Value value,
        @Nullable KeyReader server,
        byte[] origin) {
    private static final int PAGE_BYTES = RdbElements.PART_BYTES;

    /** The overhead per element that counts towards a page's size. */
    private static final int ELEMENT_OVERHEAD_BYTES = 64;

    /** A value that can be read more than once. Reading it may throw a {@link Refusal}. */
    public sealed interface Value {}

    public record Stream(StreamView view) implements Value {}

    /**
     * A string or a flat collection.
     *
     * @param mayExpire whether it is a hash whose fields may have deadlines
     * @param length the bytes of a string, or the number of elements
     * @param pages the content, as a function that calls a visitor for each page
     */
    public record Elements(
            ValueType type,
            boolean isOnePage,
            boolean mayExpire,
            LongSupplier length,
            Consumer<Consumer<Page>> pages)
            implements Value {}

    /**
     * A JSON document.
     *
     * @param isOnePage whether the text is already in memory
     */
    public record Document(boolean isOnePage, Supplier<byte[]> text) implements Value {}

    /** A value that cannot be copied, because reading it failed or its type is unsupported. */
    public record Unreadable(Refusal refusal) implements Value {
        static Unreadable ofType(String type) {
            return new Unreadable(new Refusal("the type " + type + " is not supported"));
        }
    }

    public KeyState(byte[] name, long deadline, @Nullable Value value, @Nullable KeyReader server) {
        this(name, deadline, value, server, name);
    }

    /** Creates the state of a key from a value in RDB format. */
    public static KeyState saved(
            byte[] name, long deadline, @Nullable RdbValue saved, ProgressReporter progress) {
        Value value =
                switch (saved) {
                    case null -> null;
                    case RdbElements elements -> elements.isVoid() ? null : elements(elements);
                    case RdbStream stream -> new Stream(new SavedStream(stream, progress));
                    case RdbDocument document -> new Document(false, () -> textOf(document));
                    case RdbValue.Foreign(String type) -> Unreadable.ofType(type);
                };
        return new KeyState(name, deadline, value, null);
    }

    public KeyState named(byte[] inTarget) {
        return new KeyState(inTarget, deadline, value, server, origin);
    }

    boolean isOnePage() {
        return (value instanceof Elements elements && elements.isOnePage())
                || (value instanceof Document document && document.isOnePage());
    }

    /**
     * Returns whether a key that is read in several pages has expired in the source, so that the
     * pages read may be incomplete.
     */
    public boolean hasExpired() {
        return server != null
                && deadline >= 0
                && !isOnePage()
                && server.deadline(origin) == Clocks.ABSENT;
    }

    /** Returns how much earlier the key may expire in the source than in the target. */
    public long marginMillis() {
        return server == null ? 0 : Clocks.TOLERANCE_MILLIS;
    }

    private static byte[] textOf(RdbDocument document) {
        try {
            return document.text();
        } catch (RdbException | CommandFailure e) { // the latter from the ElementLimit
            throw new Refusal(String.valueOf(e.getMessage()));
        }
    }

    /** Splits an RDB value into pages. Each page's cursor is its start index in the value. */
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
