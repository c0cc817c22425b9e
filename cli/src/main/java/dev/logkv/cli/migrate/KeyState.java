package dev.logkv.cli.migrate;

import dev.logkv.cli.migrate.ValueType.Page;
import dev.logkv.server.rdb.RdbElements;
import dev.logkv.server.rdb.RdbValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a key held in the source at one point in time, from a snapshot or from {@code DUMP}.
 *
 * @param deadline on the source's clock, or {@link Clocks#NEVER}
 * @param value null if the key was absent
 */
@SuppressWarnings("ArrayRecordComponent") // compared by identity
record KeyState(byte[] name, long deadline, @Nullable RdbValue value) {
    private static final int PAGE_BYTES = RdbElements.PART_BYTES;

    /** What an element counts in a page, besides its content. */
    private static final int ELEMENT_OVERHEAD_BYTES = 64;

    static ValueType type(RdbElements elements) {
        return switch (elements.shape()) {
            case STRING -> ValueType.STRING;
            case LIST -> ValueType.LIST;
            case SET -> ValueType.SET;
            case ZSET -> ValueType.ZSET;
            case HASH -> ValueType.HASH;
        };
    }

    static boolean isOnePage(RdbElements elements) {
        long overhead =
                type(elements) == ValueType.STRING ? 0 : elements.size() * ELEMENT_OVERHEAD_BYTES;
        return elements.bytes() + overhead <= PAGE_BYTES;
    }

    /** Visits a value in pages, whose cursors are indexes. */
    static void forEachPage(RdbElements elements, Consumer<Page> visitor) {
        var pages = new Pages(type(elements), visitor);
        elements.forEach(pages::add);
        pages.emit();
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
