package dev.logkv.engine.typed;

import static java.util.stream.Collectors.joining;

import java.text.ParsePosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The description of an encoding, which a store records for each typed bucket. It tells whether a
 * codec can read the bucket, and lets a tool decode it without the program's classes. {@link
 * #toString} is the stored form; see docs/format/typed-buckets.md.
 *
 * @param label the name of a component, or empty
 * @param kind the name of a scalar codec, or one of the constants
 * @param notes what the kind does not tell about the declared type. Release 045537da recorded none
 */
public record Schema(String label, String kind, Map<String, String> notes, List<Schema> parts) {

    // On disk: never change a kind or a note.
    static final String KEY = "key";
    static final String REVERSED = "reversed";
    static final String NULLABLE = "nullable";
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

    static final String TAG = "tag";
    static final String ENUM = "enum";
    static final String REQUIRED = "required";
    static final String MAPPED = "mapped";

    /** Marks a schema whose notes are unknown. */
    public static final String BARE = "bare";

    /** In a {@link #union}, marks a part that the newest schema lacks. It is never stored. */
    static final String EARLIER = "earlier";

    /** Bounds the combinations of notes for a key with many parts. */
    private static final int COMBINATIONS_MAX = 10_000;

    Schema(String label, String kind, List<Schema> parts) {
        this(label, kind, Map.of(), parts);
    }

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
        String kind = upTo(":(,){", text, at);
        if (skips(text, at, ":")) {
            label = kind;
            kind = upTo(":(,){", text, at);
        }
        var notes = new TreeMap<String, String>();
        while (skips(text, at, "{")) {
            String name = upTo("=}", text, at);
            notes.put(name, skips(text, at, "=") ? upTo("}", text, at) : "");
            skips(text, at, "}");
        }
        var parts = new ArrayList<Schema>();
        if (skips(text, at, "(")) {
            do {
                parts.add(parse(text, at));
            } while (skips(text, at, ","));
            skips(text, at, ")");
        }
        return new Schema(label, kind, notes, List.copyOf(parts));
    }

    private static String upTo(String ends, String text, ParsePosition at) {
        int from = at.getIndex();
        while (at.getIndex() < text.length() && ends.indexOf(text.charAt(at.getIndex())) < 0) {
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
        return new Schema(name, kind, notes, parts);
    }

    /** Returns this schema with a further note. */
    public Schema noted(String name, String value) {
        var all = new TreeMap<>(notes);
        all.put(name, value);
        return new Schema(label, kind, all, parts);
    }

    /** Returns this schema without notes, which describes only the encoding. */
    public Schema plain() {
        return new Schema(label, kind, parts.stream().map(Schema::plain).toList());
    }

    /**
     * Returns the schemas that this plain schema of a key is likely to come from. Each part may
     * have been mapped, and a string may have been one of the enums in a schema of values.
     */
    public List<Schema> withLikelyNotes(Schema values) {
        List<Schema> all = List.of(this);
        for (int i = 0; i < parts.size(); i++) {
            int at = i;
            List<Schema> before = all;
            all =
                    parts.get(i).withLikelyNotes(values).stream()
                            .flatMap(part -> before.stream().map(each -> each.withPart(at, part)))
                            .limit(COMBINATIONS_MAX)
                            .toList();
        }
        var noted = new ArrayList<>(all);
        if (kind.equals("string")) {
            values.enums().distinct().forEach(constants -> noted.add(noted(ENUM, constants)));
        }
        return Stream.concat(noted.stream(), noted.stream().map(each -> each.noted(MAPPED, "")))
                .toList();
    }

    private Schema withPart(int index, Schema part) {
        var all = new ArrayList<>(parts);
        all.set(index, part);
        return new Schema(label, kind, notes, all);
    }

    private Stream<String> enums() {
        return Stream.concat(
                Stream.ofNullable(notes.get(ENUM)), parts.stream().flatMap(Schema::enums));
    }

    /** Returns the type tag of a named record's component, or null if it is unknown. */
    @Nullable String tag() {
        return notes.get(TAG);
    }

    /** Returns the constants of an enum, or nothing. */
    List<String> constants() {
        return notes.containsKey(ENUM) ? List.of(notes.get(ENUM).split("/", -1)) : List.of();
    }

    /** Returns whether the type is primitive, and so cannot be null. */
    boolean isRequired() {
        return notes.containsKey(REQUIRED);
    }

    /** Returns whether this describes keys with components. */
    public boolean isCompositeKey() {
        return kind.equals(REVERSED) ? parts.getFirst().isCompositeKey() : kind.equals(KEY);
    }

    /** Returns whether a function of the program takes part in the encoding. */
    public boolean hasFunction() {
        return kind.startsWith(CUSTOM)
                || notes.containsKey(MAPPED)
                || parts.stream().anyMatch(Schema::hasFunction);
    }

    /** Returns whether any part of a key is in descending order. */
    boolean hasReversedPart() {
        return kind.equals(REVERSED) || parts.stream().anyMatch(Schema::hasReversedPart);
    }

    /** Returns this schema, with the parts of an earlier one that it does not mention. */
    public Schema union(Schema earlier) {
        if (!kind.equals(earlier.kind)) {
            return this;
        }
        var all = new ArrayList<>(parts);
        List<String> labels = parts.stream().map(Schema::label).toList();
        for (int i = 0; i < earlier.parts.size(); i++) {
            Schema part = earlier.parts.get(i);
            Schema renamed = isByName() ? part(part.label) : null;
            int own = isByName() ? labels.indexOf(renamed == null ? part.label : renamed.label) : i;
            if (own < 0 || own >= parts.size()) {
                all.add(part.noted(EARLIER, ""));
            } else {
                all.set(own, all.get(own).union(part));
            }
        }
        return new Schema(label, kind, notes, List.copyOf(all));
    }

    /** Returns whether a {@link #union} has components that only an earlier schema has. */
    public boolean hasEarlierPart() {
        return (notes.containsKey(EARLIER) && isComponent())
                || parts.stream().anyMatch(Schema::hasEarlierPart);
    }

    /** Returns whether this part of a record has a value, unlike a former or a removed name. */
    boolean isComponent() {
        return !kind.equals(NOW) && !kind.equals(REMOVED);
    }

    long componentCount() {
        return parts.stream().filter(Schema::isComponent).count();
    }

    /** Returns whether parts are matched by their labels instead of their positions. */
    boolean isByName() {
        return kind.equals(NAMED) || kind.equals(SEALED);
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
                + notes.entrySet().stream()
                        .map(note -> note.getValue().isEmpty() ? note.getKey() : note.toString())
                        .map(note -> "{" + note + "}")
                        .collect(joining())
                + (parts.isEmpty()
                        ? ""
                        : parts.stream().map(Schema::toString).collect(joining(",", "(", ")")));
    }
}
