package dev.logkv.engine.typed.codec;

import dev.logkv.Codec;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Schema resolution: lets a codec read and update values that an older or newer release of the
 * application has written.
 *
 * <p>The codecs are strict. They reject a stored {@code int} where a {@code long} is declared, and
 * any <em>unknown</em> component, meaning a stored component for which the codec has no name or
 * position. This class rewrites the bytes instead of relaxing the codecs. Before decoding, {@link
 * #known} strips unknown components and widens numbers. After encoding, {@link #keep} copies the
 * unknown components into the new value. For example, a release that declares {@code User(name)}
 * can update a stored {@code User(name, email)} without losing the email.
 *
 * <p>A named record that has unknown components and also lacks declared components is rejected,
 * because an unknown component may then be a declared component under another name.
 *
 * <p>Malformed bytes cause an {@link IllegalArgumentException}. Not thread-safe; use a new instance
 * for each value.
 */
public final class Resolution {

    private boolean hasUnknown;

    /**
     * The name, for error messages, of a stripped component whose value was not null. Null if
     * stripping has lost no data.
     */
    private @Nullable String unknownValue;

    /** Returns whether {@link #known} has stripped an unknown component. */
    public boolean hasUnknown() {
        return hasUnknown;
    }

    /**
     * Rewrites a stored value so that the codec can decode it: strips unknown components at every
     * depth, and widens numbers to their declared types.
     */
    public byte[] known(Codec<?> codec, byte[] stored) {
        if (codec instanceof NamedRecordCodec<?> record) {
            return knownByName(record, stored);
        }
        if (codec instanceof SealedCodec<?> sealed) {
            ByteBuffer source = ByteBuffer.wrap(stored);
            Codec<?> alternative = sealed.alternative(NamedRecordCodec.readText(source));
            return headed(stored, source.position(), known(alternative, rest(source)));
        }
        List<Frame> frames = framesOf(codec);
        boolean isRecord = codec instanceof RecordCodec<?>;
        if (frames.isEmpty() && !isRecord) {
            return widened(codec, stored);
        }
        List<byte @Nullable []> parts = isRecord ? byPosition(stored) : split(stored, 0);
        while (isRecord && parts.size() > frames.size()) {
            leaveOut("number " + parts.size(), parts.removeLast());
        }
        for (int i = 0; i < parts.size(); i++) {
            try {
                parts.set(i, known(frames.get(i % frames.size()), parts.get(i)));
            } catch (IllegalArgumentException e) {
                throw codec instanceof RecordCodec<?> record ? Malformed.at(record.place(i), e) : e;
            }
        }
        return isRecord ? join(parts, parts.size()) : join(parts);
    }

    private byte @Nullable [] known(Frame frame, byte @Nullable [] stored) {
        return stored == null ? null : known(frame.codec(), stored);
    }

    /** Records that an unknown component was stripped. */
    private void leaveOut(String name, byte @Nullable [] value) {
        hasUnknown = true;
        unknownValue = value == null ? unknownValue : name;
    }

    private byte[] knownByName(NamedRecordCodec<?> record, byte[] stored) {
        List<Named> all = byName(stored);
        var known = new ArrayList<Named>();
        int declared = 0;
        for (Named part : all) {
            Integer index = record.find(part.name);
            if (index == null) {
                leaveOut("'" + part.name + "'", part.value);
            } else if (index != NamedRecordCodec.REMOVED) {
                declared++;
                String tag = record.tag(index);
                boolean isRead = tag.equals(part.tag) || TypeTags.reads(tag, part.tag);
                Frame frame = record.frames().get(index);
                try {
                    known.add(isRead ? new Named(part.name, tag, known(frame, part.value)) : part);
                } catch (IllegalArgumentException e) {
                    throw Malformed.at(record.place(index), e);
                }
            }
        }
        if (declared < record.frames().size()
                && all.stream().anyMatch(part -> record.find(part.name) == null)) {
            throw record.possiblyRenamed(all.stream().map(Named::name).toList());
        }
        return joinByName(stored, known);
    }

    /**
     * Re-encodes a stored int as a long, or a stored float as a double, if the declared codec has
     * the wider type. The narrower type is recognized by its length. Other values are returned
     * unchanged.
     */
    static byte[] widened(Codec<?> declared, byte[] stored) {
        if (declared instanceof MappedCodec<?, ?> mapped) {
            return widened(mapped.stored(), stored);
        }
        if (stored.length == Integer.BYTES && declared.equals(Scalars.LONG)) {
            return Scalars.LONG.encode((long) Scalars.INT.decode(stored));
        }
        return stored.length == Float.BYTES && declared.equals(Scalars.DOUBLE)
                ? Scalars.DOUBLE.encode((double) Scalars.FLOAT.decode(stored))
                : stored;
    }

    /**
     * Returns the encoded value {@code next}, with the unknown components of {@code stored} copied
     * into it.
     *
     * @param stored the encoded value that {@code next} overwrites
     * @throws IllegalStateException if the write may have edited a collection element that has a
     *     non-null unknown component, which would then be lost
     */
    public static byte[] keep(Codec<?> codec, byte[] stored, byte[] next) {
        if (codec instanceof NamedRecordCodec<?> record) {
            return keepByName(record, stored, next);
        }
        if (codec instanceof SealedCodec<?> sealed) {
            ByteBuffer old = ByteBuffer.wrap(stored);
            ByteBuffer source = ByteBuffer.wrap(next);
            String name = NamedRecordCodec.readText(source);
            return name.equals(NamedRecordCodec.readText(old))
                    ? headed(
                            next,
                            source.position(),
                            keep(sealed.alternative(name), rest(old), rest(source)))
                    : next;
        }
        List<Frame> frames = framesOf(codec);
        if (codec instanceof RecordCodec<?>) {
            List<byte @Nullable []> parts = byPosition(next);
            List<byte @Nullable []> old = byPosition(stored);
            for (int i = 0; i < old.size(); i++) {
                if (i < frames.size()) {
                    parts.set(i, keep(frames.get(i), old.get(i), parts.get(i)));
                } else {
                    parts.add(old.get(i));
                }
            }
            return join(parts, parts.size());
        }
        boolean isList =
                !(codec instanceof CollectionCodec<?> other) || other.kind().equals(Schema.LIST);
        return frames.isEmpty() ? next : keepInElements(frames, isList, stored, next);
    }

    private static byte @Nullable [] keep(
            Frame frame, byte @Nullable [] stored, byte @Nullable [] next) {
        return stored == null || next == null ? next : keep(frame.codec(), stored, next);
    }

    private static byte[] keepByName(NamedRecordCodec<?> record, byte[] stored, byte[] next) {
        List<Named> parts = byName(next);
        for (Named old : byName(stored)) {
            Integer index = record.find(old.name);
            if (index == null) {
                parts.add(old);
            } else if (index != NamedRecordCodec.REMOVED) {
                String name = record.names().get(index);
                Frame frame = record.frames().get(index);
                parts.replaceAll(part ->
                        part.name.equals(name)
                                ? new Named(name, part.tag, keep(frame, old.value, part.value))
                                : part);
            }
        }
        parts.sort(Comparator.comparing(Named::name));
        return joinByName(next, parts);
    }

    /**
     * Copies unknown components from the elements of a stored collection to the matching elements
     * of the new collection, and returns the result.
     *
     * <p>Elements are matched by the content that the codec knows, and map entries by key, so an
     * edited element has no match. An unmatched old element counts as removed, unless the write
     * also adds an element, which may be an edit of it. In that case the write is rejected if the
     * old element has a non-null unknown component.
     */
    private static byte[] keepInElements(
            List<Frame> frames, boolean isList, byte[] stored, byte[] next) {
        int width = frames.size();
        Frame first = frames.getFirst();
        List<byte @Nullable []> old = split(stored, 0);
        Map<@Nullable ByteBuffer, List<Integer>> unmatched = new HashMap<>();
        var withUnknown = new BitSet();
        var atRisk = new HashMap<Integer, String>();
        // Index the old elements by the bytes that this codec would write for them.
        for (int at = 0; at + width <= old.size(); at += width) {
            var resolution = new Resolution();
            byte[] known = resolution.known(first, old.get(at));
            ByteBuffer seen =
                    known == null
                            ? null
                            : ByteBuffer.wrap(first.codec().encode(first.codec().decode(known)));
            unmatched.computeIfAbsent(seen, absent -> new ArrayList<>()).add(at);
            withUnknown.set(at, resolution.hasUnknown);
            if (resolution.unknownValue != null) {
                atRisk.put(at, resolution.unknownValue);
            }
        }
        List<byte @Nullable []> parts = split(next, 0);
        var elements = new ArrayList<byte[]>();
        boolean hasNew = false;
        for (int at = 0; at < parts.size(); at += width) {
            byte[] identity = parts.get(at);
            List<Integer> same =
                    unmatched.getOrDefault(
                            identity == null ? null : ByteBuffer.wrap(identity), List.of());
            if (same.isEmpty()) {
                hasNew = true;
                elements.add(join(parts.subList(at, at + width)));
            }
            // Several old elements match if they differ only in unknown components. A set or map
            // merges them when it is decoded, so write all of them back. A list keeps them
            // separate, so each new list element takes only one match.
            for (int left = isList ? Math.min(1, same.size()) : same.size(); left > 0; left--) {
                int from = same.removeFirst();
                List<byte @Nullable []> element = new ArrayList<>();
                element.add(withUnknown.get(from) ? old.get(from) : identity);
                if (width > 1) {
                    element.add(keep(frames.getLast(), old.get(from + 1), parts.get(at + 1)));
                }
                atRisk.remove(from);
                elements.add(join(element));
            }
        }
        if (hasNew && !atRisk.isEmpty()) {
            throw new IllegalStateException(
                    "an element of a collection has the component "
                            + atRisk.values().iterator().next()
                            + " from a later release of the program, which would be lost if the element changed; declare that component, or remove the element in a write that adds no element");
        }
        if (!isList) {
            elements.sort(Arrays::compareUnsigned);
        }
        var target = new ByteArrayOutputStream();
        elements.forEach(target::writeBytes);
        return target.toByteArray();
    }

    /**
     * Returns the frames that encode a positional record's components or a collection's elements.
     * Returns an empty list for any other codec.
     */
    private static List<Frame> framesOf(Codec<?> codec) {
        return switch (codec) {
            case RecordCodec<?> record -> record.frames();
            case CollectionCodec<?> collection -> collection.frames();
            case ListCodec list -> List.of(list.element());
            default -> List.of();
        };
    }

    /** A stored component of a named record. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Named(String name, String tag, byte @Nullable [] value) {}

    /** Splits an encoded named record into its components. */
    private static List<Named> byName(byte[] bytes) {
        ByteBuffer source = ByteBuffer.wrap(bytes);
        var parts = new ArrayList<Named>();
        for (int left = NamedRecordCodec.readHeader(source); left > 0; left--) {
            String name = NamedRecordCodec.readText(source);
            parts.add(
                    new Named(
                            name,
                            NamedRecordCodec.readText(source),
                            (byte[]) Frame.RAW.read(source)));
        }
        if (source.hasRemaining()) {
            throw Malformed.bytes("nothing after the last component", bytes);
        }
        return parts;
    }

    /**
     * Encodes components as a named record, with the marker and format version of {@code original}.
     */
    private static byte[] joinByName(byte[] original, List<Named> parts) {
        List<byte @Nullable []> frames = new ArrayList<>();
        for (Named part : parts) {
            frames.add(Scalars.STRING.encode(part.name));
            frames.add(Scalars.STRING.encode(part.tag));
            frames.add(part.value);
        }
        return join(frames, original[0], original[1], parts.size());
    }

    /** Splits an encoded positional record into the bytes of its components. */
    private static List<byte @Nullable []> byPosition(byte[] bytes) {
        List<byte @Nullable []> parts = split(bytes, Math.min(1, bytes.length));
        if (bytes.length == 0 || (bytes[0] & 0xff) != parts.size()) {
            throw Malformed.bytes("a Codec.ofRecord value", bytes);
        }
        return parts;
    }

    /**
     * Returns the contents of the length-prefixed frames from an offset to the end of the array.
     */
    private static List<byte @Nullable []> split(byte[] bytes, int from) {
        ByteBuffer source = ByteBuffer.wrap(bytes).position(from);
        List<byte @Nullable []> frames = new ArrayList<>();
        while (source.hasRemaining()) {
            frames.add((byte[]) Frame.RAW.read(source));
        }
        return frames;
    }

    /** Returns the header bytes, followed by each array as a length-prefixed frame. */
    private static byte[] join(List<byte @Nullable []> frames, int... header) {
        var target = new ByteArrayOutputStream();
        Arrays.stream(header).forEach(target::write);
        frames.forEach(frame -> Frame.RAW.write(frame, target));
        return target.toByteArray();
    }

    private static byte[] rest(ByteBuffer source) {
        byte[] rest = new byte[source.remaining()];
        source.get(source.position(), rest);
        return rest;
    }

    /** Returns the first {@code headBytes} bytes of {@code value}, followed by {@code rest}. */
    private static byte[] headed(byte[] value, int headBytes, byte[] rest) {
        return ByteBuffer.allocate(headBytes + rest.length)
                .put(value, 0, headBytes)
                .put(rest)
                .array();
    }
}
