package dev.logkv.cli.record;

import dev.logkv.engine.tool.StoredCodecs;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The columns of a typed bucket's table: {@code _key} or {@code _key_PART} for each part of the
 * key, the record's components or else {@code _value}, and {@code _expiry}. The names of the key
 * and the expiry get further underscores if a component has such a name.
 */
public record TypedColumns(
        StoredCodecs codecs,
        List<StoredCodecs.Type> keyParts,
        List<String> keyNames,
        List<String> valueNames,
        String expiryName) {
    /** The cell of a component that a stored record lacks. */
    public static final Object ABSENT = new Object();

    private static final Pattern KEY = Pattern.compile("(?i)_+key(_[^,;\t|]+)?");

    public static TypedColumns of(StoredCodecs codecs) {
        boolean isRecord = codecs.values().isRecord();
        List<String> names =
                codecs.values().components().stream().map(StoredCodecs.Type::name).toList();
        String prefix = "_";
        while (isRecord && isTaken(prefix, names)) {
            prefix += "_";
        }
        boolean isComposite = codecs.keys().isCompositeKey();
        List<StoredCodecs.Type> keyParts =
                isComposite ? codecs.keys().components() : List.of(codecs.keys());
        var keyNames = new ArrayList<String>();
        for (StoredCodecs.Type part : keyParts) {
            String name = part.name().isEmpty() ? "" + (keyNames.size() + 1) : part.name();
            keyNames.add(prefix + (isComposite ? "key_" + name : "key"));
        }
        return new TypedColumns(
                codecs,
                keyParts,
                keyNames,
                isRecord ? names : List.of("_value"),
                prefix + "expiry");
    }

    private static boolean isTaken(String prefix, List<String> names) {
        return names.stream().anyMatch(name -> name.matches("(?i)" + prefix + "(key.*|expiry)"));
    }

    /** Returns whether a header has a key column of a typed bucket's table. */
    public static boolean hasKey(List<String> header) {
        return header.stream().anyMatch(KEY.asMatchPredicate());
    }

    /** Returns the names of all columns. The last is that of the expiry time. */
    public List<String> names() {
        var names = new ArrayList<>(keyNames);
        names.addAll(valueNames);
        names.add(expiryName);
        return names;
    }

    /**
     * Decodes an entry to one cell for each of {@link #names}: a tree, null or {@link #ABSENT}. A
     * null part of the key is absent.
     *
     * @throws IllegalArgumentException if the codecs cannot decode the entry
     */
    public List<@Nullable Object> cells(byte[] key, byte[] value, @Nullable Instant expiry) {
        var cells = new ArrayList<@Nullable Object>();
        switch (codecs.keys().decode(key)) {
            case Map<?, ?> named -> cells.addAll(named.values());
            case List<?> parts -> cells.addAll(parts);
            case Object scalar -> cells.add(scalar);
        }
        cells.replaceAll(part -> part == null ? ABSENT : part);
        Object decoded = codecs.values().decode(value);
        if (codecs.values().isRecord() && decoded instanceof Map<?, ?> record) {
            valueNames.forEach(
                    name -> cells.add(record.containsKey(name) ? record.get(name) : ABSENT));
        } else {
            cells.add(decoded);
        }
        cells.add(expiry);
        return cells;
    }
}
