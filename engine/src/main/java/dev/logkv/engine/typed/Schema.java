package dev.logkv.engine.typed;

import static java.util.stream.Collectors.joining;

import java.text.ParsePosition;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The description of an encoding, which a store records for each typed bucket. It tells whether a
 * codec can read the bucket, and lets a tool decode it without the program's classes. {@link
 * #toString} is the stored form; see docs/format/typed-buckets.md.
 *
 * @param label the name of a component, or empty
 * @param kind the name of a scalar codec, or one of the constants
 */
public record Schema(String label, String kind, List<Schema> parts) {

    // On disk: never change a kind.
    static final String KEY = "key";
    static final String REVERSED = "reversed";
    static final String RECORD = "record";
    static final String NAMED = "named";
    static final String SEALED = "sealed";
    static final String LIST = "list";
    static final String SET = "set";
    static final String MAP = "map";
    static final String REMOVED = "removed";

    /** A former name of the component that its only part names. */
    static final String NOW = "now";

    /** A codec of the program. Its fixed length in a key follows, if it has one. */
    static final String CUSTOM = "custom";

    /** An enclosing schema of a recursive type. The number of levels follows. */
    static final String UP = "up";

    static Schema of(String kind, Schema... parts) {
        return new Schema("", kind, List.of(parts));
    }

    /**
     * Parses the stored form.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static Schema parse(String text) {
        Schema schema = parse(text, new ParsePosition(0));
        if (!schema.toString().equals(text)) {
            throw new IllegalArgumentException("'" + text + "' does not describe a codec");
        }
        return schema;
    }

    private static Schema parse(String text, ParsePosition at) {
        String label = "";
        String kind = word(text, at);
        if (skips(text, at, ":")) {
            label = kind;
            kind = word(text, at);
        }
        var parts = new ArrayList<Schema>();
        if (skips(text, at, "(")) {
            do {
                parts.add(parse(text, at));
            } while (skips(text, at, ","));
            skips(text, at, ")");
        }
        return new Schema(label, kind, List.copyOf(parts));
    }

    private static String word(String text, ParsePosition at) {
        int from = at.getIndex();
        while (at.getIndex() < text.length() && ":(,)".indexOf(text.charAt(at.getIndex())) < 0) {
            at.setIndex(at.getIndex() + 1);
        }
        return text.substring(from, at.getIndex());
    }

    private static boolean skips(String text, ParsePosition at, String mark) {
        boolean isThere = text.startsWith(mark, at.getIndex());
        at.setIndex(at.getIndex() + (isThere ? 1 : 0));
        return isThere;
    }

    Schema labeled(String name) {
        return new Schema(name, kind, parts);
    }

    /** Returns whether this describes keys with components. */
    public boolean isCompositeKey() {
        return kind.equals(REVERSED) ? parts.getFirst().isCompositeKey() : kind.equals(KEY);
    }

    /** Returns all labels, in the order of the stored form. */
    public Stream<String> labels() {
        Stream<String> inner = parts.stream().flatMap(Schema::labels);
        return label.isEmpty() ? inner : Stream.concat(Stream.of(label), inner);
    }

    /** Returns whether any part is encoded by a codec of the program, of which nothing is known. */
    public boolean hasCustomPart() {
        return kind.startsWith(CUSTOM) || parts.stream().anyMatch(Schema::hasCustomPart);
    }

    /** Returns whether a codec with this schema can read what one with the other has written. */
    public boolean reads(Schema stored) {
        if (!kind.equals(stored.kind)) {
            return false;
        }
        if (kind.equals(NAMED) || kind.equals(SEALED)) {
            return stored.parts.stream().allMatch(this::readsByName);
        }
        int count = stored.parts.size();
        if (kind.equals(RECORD) ? parts.size() < count : parts.size() != count) {
            return false;
        }
        for (int i = 0; i < count; i++) {
            Schema part = stored.parts.get(i);
            boolean hasMoved = !part.label.equals(parts.get(i).label) && part(part.label) != null;
            if (hasMoved || !parts.get(i).reads(part)) {
                return false;
            }
        }
        return true;
    }

    private boolean readsByName(Schema stored) {
        if (stored.kind.equals(NOW) || stored.kind.equals(REMOVED)) {
            return true; // a program may forget old names once it has rewritten its values
        }
        Schema own = part(stored.label);
        return own != null && (own.kind.equals(REMOVED) || own.reads(stored));
    }

    /** Returns the part that has, or formerly had, a label. */
    @Nullable Schema part(String name) {
        for (Schema part : parts) {
            if (!name.isEmpty() && part.label.equals(name)) {
                return part.kind.equals(NOW) ? part(part.parts.getFirst().kind) : part;
            }
        }
        return null;
    }

    @Override
    public String toString() {
        return (label.isEmpty() ? kind : label + ":" + kind)
                + (parts.isEmpty()
                        ? ""
                        : parts.stream().map(Schema::toString).collect(joining(",", "(", ")")));
    }
}
