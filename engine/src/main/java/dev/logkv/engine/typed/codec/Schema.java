package dev.logkv.engine.typed.codec;

import static java.util.stream.Collectors.joining;

import java.text.ParsePosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A tree that describes a codec's encoding. The store records the schemas of each typed bucket's
 * keys and values, to check whether another codec can read the bucket, and to let tools decode it
 * without the application's classes.
 *
 * <p>{@link #toString} returns the stored form, which docs/format/typed-buckets.md specifies. For
 * example, {@code record(name:string,age:int{required})} has the kind {@code record} and two parts.
 * The second part has the label {@code age}, the kind {@code int} and the note {@code required}.
 *
 * @param label the name of the component that this node describes, or empty
 * @param kind the name of a scalar codec such as {@code int}, or a kind constant of this class
 * @param notes facts about the declared Java type that the kind omits, such as an enum's constants.
 *     Version 1 of the format has no notes
 * @param parts the child nodes, such as a record's components or a list's element type
 */
public record Schema(String label, String kind, Map<String, String> notes, List<Schema> parts) {

    // The names of kinds and notes are stored on disk and must never change.
    static final String KEY = "key";
    static final String REVERSED = "reversed";
    static final String NULLABLE = "nullable";
    static final String RECORD = "record";
    static final String NAMED = "named";
    static final String SEALED = "sealed";
    static final String LIST = "list";
    static final String SET = "set";
    static final String MAP = "map";

    /** The kind of a part that reserves the name of a removed component. */
    static final String REMOVED = "removed";

    /**
     * The kind of a part that records a rename: {@code mail:now(email)} means that the component
     * {@code mail} is now called {@code email}.
     */
    static final String NOW = "now";

    /**
     * The kind of a codec that the application implements. A fixed-length key codec has its length
     * in bytes appended, as in {@code custom16}.
     */
    static final String CUSTOM = "custom";

    /**
     * The kind of a back reference in a recursive type. A number of levels is appended: {@code up2}
     * stands for the schema two levels above this node.
     */
    static final String UP = "up";

    /** The note that holds the {@linkplain TypeTags type tag} of a named record's component. */
    static final String TAG = "tag";

    /** The note that lists an enum's constants, sorted and separated by slashes. */
    static final String ENUM = "enum";

    /** The note that marks a type that cannot be null. */
    static final String REQUIRED = "required";

    /**
     * The note that marks a codec made by {@code KeyCodec.map}, which converts values with the
     * application's functions.
     */
    static final String MAPPED = "mapped";

    /**
     * The note that marks a schema recorded in format version 1. That version stored no notes, so
     * the absence of another note means nothing.
     */
    public static final String BARE = "bare";

    /**
     * The note that marks a part of a {@link #union} that only earlier schemas have. It is never
     * stored.
     */
    static final String EARLIER = "earlier";

    /**
     * Limits the combinations that {@link #withLikelyNotes} builds, whose number grows
     * exponentially with the parts of a key.
     */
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

    /**
     * Consumes and returns the text up to, but excluding, the first of the characters in {@code
     * ends}.
     */
    private static String upTo(String ends, String text, ParsePosition at) {
        int from = at.getIndex();
        while (at.getIndex() < text.length() && ends.indexOf(text.charAt(at.getIndex())) < 0) {
            at.setIndex(at.getIndex() + 1);
        }
        return text.substring(from, at.getIndex());
    }

    /** Consumes the character {@code mark} if it comes next, and returns whether it did. */
    private static boolean skips(String text, ParsePosition at, String mark) {
        boolean isThere = text.startsWith(mark, at.getIndex());
        at.setIndex(at.getIndex() + (isThere ? 1 : 0));
        return isThere;
    }

    Schema labeled(String name) {
        return new Schema(name, kind, notes, parts);
    }

    /** Returns a copy of this schema with a note added or replaced. */
    public Schema noted(String name, String value) {
        var all = new TreeMap<>(notes);
        all.put(name, value);
        return new Schema(label, kind, all, parts);
    }

    /**
     * Returns a copy of this schema without notes at any depth. The copy describes only the
     * encoding.
     */
    public Schema plain() {
        return new Schema(label, kind, parts.stream().map(Schema::plain).toList());
    }

    /**
     * Guesses the notes that {@link #plain} removed from this key schema, and returns the candidate
     * schemas. An index stores its key schema without notes, but its fingerprint is a hash that
     * includes them, so a tool must try each candidate. Every part is tried with and without the
     * {@code mapped} note, and every string also as each enum in {@code values}.
     *
     * @param values the schema of the bucket's values, with notes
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

    /** Returns the constant names if this schema describes an enum, or else an empty list. */
    public List<String> constants() {
        return notes.containsKey(ENUM) ? List.of(notes.get(ENUM).split("/", -1)) : List.of();
    }

    /** Returns whether the type is primitive, and so cannot be null. */
    public boolean isRequired() {
        return notes.containsKey(REQUIRED);
    }

    /** Returns whether this describes keys with components. */
    public boolean isCompositeKey() {
        return kind.equals(REVERSED) ? parts.getFirst().isCompositeKey() : kind.equals(KEY);
    }

    /**
     * Returns whether the encoding runs application code, through a custom or mapped codec at any
     * depth.
     */
    public boolean hasFunction() {
        return kind.startsWith(CUSTOM)
                || notes.containsKey(MAPPED)
                || parts.stream().anyMatch(Schema::hasFunction);
    }

    /** Returns whether any part of a key is in descending order. */
    boolean hasReversedPart() {
        return kind.equals(REVERSED) || parts.stream().anyMatch(Schema::hasReversedPart);
    }

    /**
     * Merges an earlier schema into this schema, to describe the values written with either. Parts
     * that only the earlier schema has are appended with the {@code earlier} note. Where the
     * schemas conflict, this schema wins.
     */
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

    /**
     * Returns whether this part is an actual record component, rather than a marker for a renamed
     * or removed component.
     */
    public boolean isComponent() {
        return !kind.equals(NOW) && !kind.equals(REMOVED);
    }

    long componentCount() {
        return parts.stream().filter(Schema::isComponent).count();
    }

    /** Returns whether parts are matched by their labels instead of their positions. */
    boolean isByName() {
        return kind.equals(NAMED) || kind.equals(SEALED);
    }

    /**
     * Returns the part with the given label, following a rename to the current part, or null if
     * there is none.
     */
    public @Nullable Schema part(String name) {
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
