package dev.logkv.engine.typed.codec;

import dev.logkv.Codec;
import dev.logkv.FormerNames;
import dev.logkv.RemovedComponents;
import java.io.ByteArrayOutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The value codec for records that identifies components by name and type, which allows schema
 * evolution. A header is followed by three {@link Frame frames} per component: name, {@linkplain
 * TypeTags type tag} and value. Components are sorted by name, so reordering them does not change
 * the encoding. See docs/format/codecs.md.
 */
public final class NamedRecordCodec<T extends Record> implements Codec<T> {

    /**
     * The first byte of every encoded value. It distinguishes this format from that of {@link
     * RecordCodec}, whose first byte is a component count of at most 254.
     */
    static final int MARKER = 0xff;

    /** The format version, which is the second byte of every encoded value. Never renumber it. */
    static final int VERSION = 1;

    /** The header's length: one byte each for the marker, the version and the component count. */
    private static final int HEADER_BYTES = 3;

    /** The placeholder component index of a name that is listed in {@link RemovedComponents}. */
    static final int REMOVED = -1;

    /** Reads and writes a name or a type tag as a length-prefixed string. */
    static final Frame TEXT = Frame.of(Scalars.STRING, false);

    private final RecordShape<T> shape;
    private final List<Frame> frames;
    private final List<String> tags;

    /** The indexes of the components, sorted by name. */
    private final int[] order;

    /** For each component, the encoded name and type tag that precede its value. */
    private final byte[][] headings;

    /** Maps each current, former and removed name to its component index. */
    private final Map<String, Integer> indexes = new HashMap<>();

    private NamedRecordCodec(
            MethodHandles.Lookup lookup,
            Class<T> type,
            ComponentCodecs codecs,
            Map<String, Codec<?>> byName) {
        shape = RecordShape.of(lookup, type);
        codecs.add(type, this); // registered first, because a record may contain itself
        frames = codecs.frames(shape, byName);
        tags =
                shape.components().stream()
                        .map(each ->
                                byName.containsKey(each.name())
                                        ? TypeTags.ofGiven(each.type())
                                        : TypeTags.of(each.type(), codecs))
                        .toList();
        order =
                IntStream.range(0, frames.size())
                        .boxed()
                        .sorted(Comparator.comparing(this::name))
                        .mapToInt(Integer::intValue)
                        .toArray();
        headings = IntStream.range(0, order.length).mapToObj(this::heading).toArray(byte[][]::new);
        declareNames(type);
    }

    /** Returns the codec for a record. The given codecs take precedence over the built-in ones. */
    public static <T extends Record> Codec<T> of(
            MethodHandles.Lookup lookup,
            Class<T> type,
            Map<Class<?>, Codec<?>> byType,
            Map<String, Codec<?>> byName) {
        return new NamedRecordCodec<>(lookup, type, components(lookup, byType), byName);
    }

    /** Returns a resolver of component codecs that uses this format for nested records too. */
    static ComponentCodecs components(MethodHandles.Lookup lookup, Map<Class<?>, Codec<?>> given) {
        return new ComponentCodecs(
                lookup,
                given,
                (ignored, type, codecs) -> new NamedRecordCodec<>(lookup, type, codecs, Map.of()));
    }

    List<String> names() {
        return shape.names();
    }

    List<Frame> frames() {
        return frames;
    }

    String place(int index) {
        return shape.place(index);
    }

    String tag(int index) {
        return tags.get(index);
    }

    /**
     * Returns the index of the component with a current or former name. Returns {@link #REMOVED} if
     * the name is declared as removed, and null if it is unknown.
     */
    @Nullable Integer find(String name) {
        return indexes.get(name);
    }

    /** Maps each former name to the current one, and each removed name to the empty string. */
    SortedMap<String, String> formerNames() {
        var former = new TreeMap<String, String>();
        indexes.forEach((name, index) -> former.put(name, index == REMOVED ? "" : name(index)));
        names().forEach(former::remove);
        return former;
    }

    private void declareNames(Class<T> type) {
        var components = type.getRecordComponents();
        for (int i = 0; i < components.length; i++) {
            declare(i, name(i));
            FormerNames former = formerNames(components[i]);
            if (former != null) {
                declare(i, former.value());
            }
        }
        RemovedComponents removed = type.getAnnotation(RemovedComponents.class);
        if (removed != null) {
            declare(REMOVED, removed.value());
        }
    }

    /**
     * Returns a component's {@link FormerNames} annotation, or null. The backing field is checked
     * first, because Kotlin puts the annotation only there, whereas Java also puts it on the
     * component.
     */
    private static @Nullable FormerNames formerNames(RecordComponent component) {
        for (Field field : component.getDeclaringRecord().getDeclaredFields()) {
            if (field.getName().equals(component.getName())
                    && field.isAnnotationPresent(FormerNames.class)) {
                return field.getAnnotation(FormerNames.class);
            }
        }
        // In a class compiled against an earlier LogKV release, only the component is annotated.
        return component.getAnnotation(FormerNames.class);
    }

    private void declare(int index, String... names) {
        for (String name : names) {
            if (indexes.put(name, index) != null) {
                throw new IllegalArgumentException(
                        shape.typeName()
                                + " declares the name '"
                                + name
                                + "' twice: a former or removed name cannot be reused");
            }
        }
    }

    private byte[] heading(int index) {
        var target = new ByteArrayOutputStream();
        TEXT.write(name(index), target);
        TEXT.write(tags.get(index), target);
        return target.toByteArray();
    }

    private String name(int index) {
        return shape.components().get(index).name();
    }

    @Override
    public byte[] encode(T value) {
        @Nullable Object[] parts = shape.split(value);
        var target = new ByteArrayOutputStream();
        target.write(MARKER);
        target.write(VERSION);
        target.write(parts.length);
        for (int index : order) {
            target.writeBytes(headings[index]);
            try {
                frames.get(index).write(parts[index], target);
            } catch (IllegalArgumentException e) {
                throw Malformed.at(shape.place(index), e);
            }
        }
        return target.toByteArray();
    }

    @Override
    public T decode(byte[] bytes) {
        ByteBuffer source = ByteBuffer.wrap(bytes);
        int count = readHeader(source);
        var parts = new @Nullable Object[frames.size()];
        boolean[] isStored = new boolean[parts.length];
        for (int i = 0; i < count; i++) {
            // Fast path: a value written with the current record declaration has the expected name
            // and tag next, so compare their bytes instead of decoding them.
            boolean isExpected = i < order.length && skips(source, bytes, headings[order[i]]);
            int index = isExpected ? order[i] : indexOf(readText(source));
            String tag = isExpected ? tags.get(index) : readText(source);
            if (index == REMOVED) {
                Frame.RAW.read(source);
            } else if (isStored[index]) {
                throw Malformed.bytes(shape.place(index) + " once, under one of its names", bytes);
            } else {
                isStored[index] = true;
                parts[index] = readComponent(index, tag, source);
            }
        }
        if (source.hasRemaining()) {
            throw Malformed.bytes("nothing after " + count + " components", bytes);
        }
        for (int i = 0; i < parts.length; i++) {
            if (!isStored[i]) {
                parts[i] = Types.missing(shape.components().get(i).type(), frames.get(i));
            }
        }
        return shape.join(parts);
    }

    /**
     * Advances the buffer past the expected bytes if they come next, and returns whether it did.
     *
     * @param all the array that {@code source} wraps
     */
    private static boolean skips(ByteBuffer source, byte[] all, byte[] expected) {
        int from = source.position();
        int to = from + expected.length;
        boolean isNext =
                to <= source.limit() && Arrays.equals(all, from, to, expected, 0, expected.length);
        source.position(isNext ? to : from);
        return isNext;
    }

    /** Validates the header and returns the number of stored components. */
    static int readHeader(ByteBuffer source) {
        if (source.remaining() < HEADER_BYTES || (source.get() & 0xff) != MARKER) {
            throw Malformed.bytes(
                    "a Codec.ofNamedRecord value (use Codec.ofRecord to read its own values)",
                    source);
        }
        if (source.get() != VERSION) {
            throw Malformed.bytes("a named record of format version " + VERSION, source);
        }
        return source.get() & 0xff;
    }

    static String readText(ByteBuffer source) {
        if (TEXT.read(source) instanceof String text) {
            return text;
        }
        throw Malformed.bytes(
                "a component name or type before offset " + source.position(), source);
    }

    private int indexOf(String name) {
        Integer index = indexes.get(name);
        if (index == null) {
            throw new IllegalArgumentException(
                    "the stored value has a component '"
                            + name
                            + "' that "
                            + shape.typeName()
                            + " lacks: add it, or declare it in @FormerNames or @RemovedComponents");
        }
        return index;
    }

    /**
     * Returns the exception for a stored value that both has unknown components and lacks declared
     * components, which suggests a rename without {@link FormerNames}.
     *
     * @param stored the component names in the stored value
     */
    IllegalArgumentException possiblyRenamed(List<String> stored) {
        List<String> unknown = stored.stream().filter(name -> find(name) == null).toList();
        var missing = new ArrayList<>(names());
        missing.removeIf(
                name -> stored.stream().anyMatch(other -> Objects.equals(find(other), find(name))));
        return new IllegalArgumentException(
                "only the stored value has '%s', and only %s has '%s'. If a component was renamed, declare its stored name in @FormerNames. Otherwise add the stored components, or declare them in @RemovedComponents"
                        .formatted(
                                String.join("', '", unknown),
                                shape.typeName(),
                                String.join("', '", missing)));
    }

    private @Nullable Object readComponent(int index, String tag, ByteBuffer source) {
        try {
            if (!tag.equals(tags.get(index))) {
                throw new IllegalArgumentException(
                        "stored as "
                                + TypeTags.describe(tag)
                                + ", declared as "
                                + TypeTags.describe(tags.get(index))
                                + "; keep its type, or convert the stored values");
            }
            return frames.get(index).read(source);
        } catch (IllegalArgumentException e) {
            throw Malformed.at(shape.place(index), e);
        }
    }
}
