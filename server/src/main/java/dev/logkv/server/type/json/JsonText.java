package dev.logkv.server.type.json;

import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.storage.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds values in compact JSON text by scanning it. The text is one array, or pages of which only a
 * few are in memory, so its size is not limited by the heap. Not thread-safe.
 */
final class JsonText {
    private static final int PAGE_BYTES = Elements.PAGE_BYTES;
    private static final int CACHED_PAGES = 16;

    /** The cost of reading a page, in scanned bytes. */
    private static final int LOAD_BYTES = 1 << 10;

    private static final int UNKNOWN = -1;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Page(int start, byte[] bytes) {}

    private final Work work;
    private final int length;
    private final IntFunction<byte[]> pages;
    private final @Nullable Page[] cache;
    private int rootCount;
    private @Nullable ContainerEnds ends;

    // The value whose end was found last. Commands often ask for it again.
    private int lastValue;
    private int lastEnd;

    // The page that was read last, or the whole text.
    private byte[] window;
    private int windowStart;

    JsonText(byte[] text, Work work) {
        this(text.length, UNKNOWN, _ -> text, work);
        window = text;
    }

    /**
     * Opens a text in pages, which are full except for the last.
     *
     * @param rootCount the number of the root's children
     */
    JsonText(int length, int rootCount, IntFunction<byte[]> pages, Work work) {
        this.length = length;
        this.rootCount = rootCount;
        this.pages = pages;
        this.work = work;
        cache = new Page[Math.min(CACHED_PAGES, length / PAGE_BYTES + 1)];
        window = Bytes.EMPTY;
    }

    int length() {
        return length;
    }

    Work work() {
        return work;
    }

    byte at(int offset) {
        if (offset < windowStart || offset - windowStart >= window.length) {
            load(offset);
        }
        return window[offset - windowStart];
    }

    Kind kind(Place place) {
        work.visit(0);
        return Kind.of(at(place.value()));
    }

    /** Returns the offset after a value. */
    int end(Place place) {
        if (place.isRoot()) {
            return length;
        }
        if (place.value() != lastValue) {
            int known = ends == null || !kind(place).isContainer() ? 0 : ends.find(place.value());
            lastEnd = known > 0 ? known : skip(place.value());
            lastValue = place.value();
        }
        return lastEnd;
    }

    /** Returns a value's first child, or null if it is empty or not a container. */
    @Nullable Place first(Place parent) {
        Kind kind = kind(parent);
        int entry = parent.value() + 1;
        return !kind.isContainer() || isClosing(at(entry))
                ? null
                : child(entry, kind == Kind.OBJECT, parent.depth() + 1);
    }

    /** Returns the next child of the same container, or null. */
    @Nullable Place next(Place child) {
        int end = end(child);
        return at(end) == ',' ? child(end + 1, child.isMember(), child.depth()) : null;
    }

    /** Returns the child that is a number of places later, or null. */
    @Nullable Place advance(@Nullable Place from, long count) {
        Place child = from;
        for (long i = 0; i < count && child != null; i++) {
            child = next(child);
        }
        return child;
    }

    /** Returns an array's element, which must exist. */
    Place element(Place array, int index) {
        return Objects.requireNonNull(advance(first(array), index));
    }

    /** Returns the member with a quoted name, or null if it is absent or this is not an object. */
    @Nullable Place member(Place object, byte[] name) {
        Place child = kind(object) == Kind.OBJECT ? first(object) : null;
        while (child != null && !matches(child.entry(), child.nameEnd(), name)) {
            child = next(child);
        }
        return child;
    }

    /** Returns the number of a value's children. */
    int count(Place parent) {
        if (parent.isRoot() && rootCount != UNKNOWN) {
            return rootCount;
        }
        int count = 0;
        for (Place child = first(parent); child != null; child = next(child)) {
            count++;
        }
        if (count > 0) { // the container ends right after its last child
            lastValue = parent.value();
            lastEnd++;
        }
        rootCount = parent.isRoot() ? count : rootCount;
        return count;
    }

    /** Prepares a search of all descendants of a container; see {@link ContainerEnds}. */
    void index(Place container) {
        if (ends == null) {
            ends = new ContainerEnds();
        }
        ends.index(this, container.value());
    }

    /** Returns a copy of a member's quoted name, as a key for maps. */
    ByteBuffer name(Place member) {
        return ByteBuffer.wrap(bytes(member.entry(), member.nameEnd()));
    }

    /** Returns a copy of a value, for brief use. */
    byte[] bytes(Place place) {
        return bytes(place.value(), end(place));
    }

    /**
     * Returns a copy of a range. Only a long one is counted as memory, so its use must be brief.
     */
    byte[] bytes(int from, int to) {
        if (to - from > PAGE_BYTES) {
            work.briefly(() -> work.reserve(2L * (to - from))); // with what the caller derives
        }
        work.visit(to - from);
        byte[] copy = new byte[to - from];
        for (int done = 0; done < copy.length; ) {
            int start = windowOffset(from + done);
            int part = Math.min(copy.length - done, window.length - start);
            System.arraycopy(window, start, copy, done, part);
            done += part;
        }
        return copy;
    }

    /** Passes a value to a sink, in parts. */
    void copy(Place place, Consumer<byte[]> sink) {
        copy(place.value(), end(place), sink);
    }

    void copy(int from, int to, Consumer<byte[]> sink) {
        for (int start = from; start < to; start += PAGE_BYTES) {
            sink.accept(bytes(start, Math.min(to, start + PAGE_BYTES)));
        }
    }

    /** Returns the offset after the value or name that begins at an offset, other than the root. */
    int skip(int from) {
        int end = scan(from);
        work.visit(end - from);
        return end;
    }

    static boolean isOpening(byte character) {
        return character == '[' || character == '{';
    }

    static boolean isClosing(byte character) {
        return character == ']' || character == '}';
    }

    private Place child(int entry, boolean isMember, int depth) {
        return new Place(entry, isMember ? skip(entry) + 1 : entry, depth);
    }

    private boolean matches(int from, int to, byte[] wanted) {
        if (to - from != wanted.length) {
            return false;
        }
        int start = windowOffset(from);
        return start + wanted.length <= window.length
                ? Arrays.equals(window, start, start + wanted.length, wanted, 0, wanted.length)
                : Arrays.equals(bytes(from, to), wanted);
    }

    private int scan(int from) {
        int depth = 0;
        boolean isInString = false;
        for (int offset = from; ; ) {
            int i = windowOffset(offset);
            byte[] page = window;
            while (i < page.length) {
                byte character = page[i++];
                if (isInString) {
                    if (character == '"') {
                        isInString = false;
                        if (depth == 0) {
                            return windowStart + i;
                        }
                    } else if (character == '\\') {
                        i++;
                    }
                } else if (character == '"') {
                    isInString = true;
                } else if (isOpening(character)) {
                    depth++;
                } else if (depth == 0 && (character == ',' || isClosing(character))) {
                    return windowStart + i - 1;
                } else if (isClosing(character) && --depth == 0) {
                    return windowStart + i;
                }
            }
            offset = windowStart + i;
        }
    }

    /** Moves the window to an offset, and returns its position in the window. */
    private int windowOffset(int offset) {
        var _ = at(offset);
        return offset - windowStart;
    }

    private void load(int offset) {
        int index = Objects.checkIndex(offset, length) / PAGE_BYTES;
        Page page = cache[index % cache.length];
        if (page == null || page.start() != index * PAGE_BYTES) {
            work.visit(LOAD_BYTES);
            page = new Page(index * PAGE_BYTES, pages.apply(index));
            cache[index % cache.length] = page;
        }
        window = page.bytes();
        windowStart = page.start();
    }
}
