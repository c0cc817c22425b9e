package dev.logkv.server.type.json;

import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.storage.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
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
    static final int CACHED_PAGES = 16;

    /** The most elements that are scanned backward, which is slower than forward. */
    private static final int BACKWARD_MAX = 256;

    /**
     * The levels of the tail that are found when a document is set. An append finds deeper ones.
     */
    private static final int SURVEYED_LEVELS = 4;

    /** The cost of reading a page, in scanned bytes. */
    private static final int LOAD_BYTES = 1 << 10;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Page(int start, byte[] bytes) {}

    private final Work work;
    private final int length;
    private final IntFunction<byte[]> pages;
    private final @Nullable Page[] cache;
    private final Tail tail;

    // The large containers that were searched or counted, and the ends of large values, by their
    // offsets.
    private final Map<Integer, Children> children = new HashMap<>(0);
    private final Map<Integer, Integer> counts = new HashMap<>(0);
    private final Map<Integer, Integer> largeEnds = new HashMap<>(0);

    private @Nullable ContainerEnds ends;

    // The value whose end was found last. Commands often ask for it again.
    private int lastValue;
    private int lastEnd;

    // The page that was read last, or the whole text.
    private byte[] window;
    private int windowStart;

    JsonText(byte[] text, Work work) {
        this(text.length, new Tail(), _ -> text, work);
        window = text;
    }

    /** Opens a text in pages, which are full except for the last. */
    JsonText(int length, Tail tail, IntFunction<byte[]> pages, Work work) {
        this.length = length;
        this.tail = tail;
        this.pages = pages;
        this.work = work;
        cache = new Page[Math.min(CACHED_PAGES, length / PAGE_BYTES + 1)];
        window = Bytes.EMPTY;
    }

    int length() {
        return length;
    }

    Tail tail() {
        return tail;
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
        if (place.isRoot() || tail.of(place) != null) {
            return length - place.depth();
        }
        if (place.value() != lastValue) {
            int known = ends == null || !kind(place).isContainer() ? 0 : ends.find(place.value());
            known =
                    known > 0 || largeEnds.isEmpty()
                            ? known
                            : largeEnds.getOrDefault(place.value(), 0);
            lastEnd = known > 0 ? known : skip(place.value());
            lastValue = place.value();
            remember(largeEnds, place, lastEnd, lastEnd);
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
        return Objects.requireNonNull(find(array, index));
    }

    /** Returns an array's element, or null if the index is past its end. */
    @Nullable Place find(Place array, long index) {
        Tail.Container known = tail.of(array);
        if (known != null && index >= known.count()) {
            return null;
        }
        Children kept = children.get(array.value());
        if (kept != null) {
            return kept.element(index);
        }
        long places = known == null ? Long.MAX_VALUE : known.count() - index;
        Place child = first(array);
        for (long i = 0; i < index && child != null; i++) {
            // A few short elements are quicker to pass than one long one from its end.
            if (places <= Math.min(index, BACKWARD_MAX)
                    && (index > BACKWARD_MAX || child.entry() - array.value() > PAGE_BYTES)) {
                return fromEnd(array, (int) places);
            }
            if (isFarInto(array, child)) {
                return keep(array).element(index);
            }
            child = next(child);
        }
        return child;
    }

    /** Returns the member with a quoted name, or null if it is absent or this is not an object. */
    @Nullable Place member(Place object, byte[] name) {
        Tail.Container known = tail.of(object);
        if (kind(object) != Kind.OBJECT || (known != null && known.lacks(name))) {
            return null;
        }
        Tail.Container last = known == null ? null : tail.at(object.depth() + 1);
        if (last != null && matches(last.place().entry(), last.place().nameEnd(), name)) {
            return last.place();
        }
        boolean mayKeep = work.repeatsLookups() && work.hasName(ByteBuffer.wrap(name));
        Children kept = mayKeep ? children.get(object.value()) : null;
        if (kept != null) {
            return kept.member(name);
        }
        Place child = first(object);
        while (child != null && !matches(child.entry(), child.nameEnd(), name)) {
            if (mayKeep && isFarInto(object, child)) {
                return keep(object).member(name);
            }
            child = next(child);
        }
        return child;
    }

    /** The number of a value's children, and the last one. */
    private record Survey(int count, @Nullable Place last) {}

    /** Returns the number of a value's children. */
    int count(Place parent) {
        Tail.Container known = tail.of(parent);
        Integer counted =
                known != null ? Integer.valueOf(known.count()) : counts.get(parent.value());
        if (counted != null) {
            return counted;
        }
        return survey(parent).count();
    }

    /** Adds the root and its large last descendants to the tail, which takes a scan for each. */
    void surveyTail() {
        Place place = Place.ROOT;
        while (place != null
                && place.depth() < SURVEYED_LEVELS
                && (place.isRoot() || length - place.value() > PAGE_BYTES)) {
            place = survey(place).last();
        }
    }

    /** Counts a value's children, and remembers what that has shown. */
    private Survey survey(Place parent) {
        boolean mayBeTail = length - parent.value() > PAGE_BYTES;
        int count = 0;
        Place last = null;
        byte[] nameMax = Bytes.EMPTY;
        for (Place child = first(parent); child != null; child = next(child)) {
            count++;
            last = child;
            if (mayBeTail
                    && child.isMember()
                    && nameMax.length <= Tail.NAME_BYTES_MAX
                    && exceeds(child, nameMax)) {
                nameMax =
                        bytes(
                                child.entry(),
                                Math.min(child.nameEnd(), child.entry() + Tail.NAME_BYTES_MAX + 1));
            }
        }
        int end = last == null ? 0 : end(last) + 1; // the container ends right after its last child
        if (last != null) {
            lastValue = parent.value();
            lastEnd = end;
        }
        if (parent.isRoot() || (mayBeTail && end == length - parent.depth())) {
            tail.add(
                    new Tail.Container(
                            parent,
                            count,
                            nameMax.length > Tail.NAME_BYTES_MAX ? Bytes.EMPTY : nameMax));
        } else {
            remember(counts, parent, end, count);
        }
        return new Survey(count, last);
    }

    /** Returns whether a member's name comes after another in {@link Tail#NAME_ORDER}. */
    private boolean exceeds(Place member, byte[] name) {
        int order = member.nameEnd() - member.entry() - name.length;
        for (int i = 0; order == 0 && i < name.length; i++) {
            order = Byte.compareUnsigned(at(member.entry() + i), name[i]);
        }
        return order > 0;
    }

    /** Keeps a fact about a large value, if the command may need it again. */
    private void remember(Map<Integer, Integer> facts, Place place, int end, int fact) {
        if (work.repeatsLookups()
                && end - place.value() > Math.max(PAGE_BYTES, length >> 12)
                && facts.put(place.value(), fact) == null) {
            work.reserve(2L * Place.BYTES);
        }
    }

    private boolean isFarInto(Place parent, Place child) {
        return work.repeatsLookups()
                && child.entry() - parent.value() > Math.max(Children.STRIDE_BYTES, length >> 12);
    }

    private Children keep(Place parent) {
        work.reserve(8L * Place.BYTES);
        var kept = new Children(this, Objects.requireNonNull(first(parent)));
        children.put(parent.value(), kept);
        return kept;
    }

    /**
     * Scans an array of the tail backward, and returns the element that is some places before its
     * end.
     */
    private Place fromEnd(Place array, int places) {
        Tail.Container last = tail.at(array.depth() + 1);
        int end = last == null ? end(array) - 1 : last.place().value() - 1;
        int offset = end;
        int depth = 0;
        boolean isInString = false;
        for (int left = last == null ? places : places - 1; left > 0; ) {
            byte character = at(--offset);
            if (character == '"') {
                isInString ^= !isEscaped(offset);
            } else if (!isInString) {
                depth += isClosing(character) ? 1 : isOpening(character) ? -1 : 0;
                left -= depth == 0 && character == ',' ? 1 : 0;
            }
        }
        work.visit(end - offset);
        return new Place(offset + 1, offset + 1, array.depth() + 1);
    }

    private boolean isEscaped(int offset) {
        int start = offset;
        while (at(start - 1) == '\\') {
            start--;
        }
        return (offset - start) % 2 == 1;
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
