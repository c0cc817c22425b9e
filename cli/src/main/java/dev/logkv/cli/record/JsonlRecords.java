package dev.logkv.cli.record;

import dev.logkv.cli.console.Humanize;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JsonToken;

/**
 * Reads records from UTF-8 JSON objects: one per line, array elements, or multi-line objects.
 *
 * <p>With key members, the key is their joined values, and the value is the whole object. Without
 * them, each object is {@code {"key":"...","value":"..."}}, as text or, under the names of {@link
 * BytesName}, in hexadecimal. Other members are then dropped with a warning.
 */
public final class JsonlRecords implements RecordReader {

    static final String KEY = "key";
    static final String VALUE = "value";

    /** Bounds the memory for a file whose members are all named differently. */
    private static final int DROPPED_NAMES_MAX = 10;

    private static final List<String> KEY_NAMES = BytesName.spellings(KEY);
    private static final List<String> VALUE_NAMES = BytesName.spellings(VALUE);

    /** The members of the current object that are neither its key nor its value. */
    private final Set<String> unused = new LinkedHashSet<>();

    private final Set<String> droppedNames = new LinkedHashSet<>();
    private long recordsWithDropped;

    private final JsonLines lines;
    private final KeyRule rule;
    private byte[] key = {};
    private byte[] value = {};

    /** Begins at the first line, with the values of these members as the key. */
    JsonlRecords(InputStream in, List<String> keyMembers) throws IOException {
        this(in, KeyRule.of(keyMembers), true);
    }

    /**
     * Begins at the first line.
     *
     * @param rule how keys are made
     * @param isLines whether each line is an object, so that the next line can be read after a bad
     *     one
     */
    public JsonlRecords(InputStream in, KeyRule rule, boolean isLines) throws IOException {
        lines = isLines ? new JsonLines(in) : new JsonObjects(in);
        this.rule = rule;
    }

    @Override
    public boolean next() throws IOException, BadRecordException {
        if (!lines.next()) {
            return false;
        }
        Map<String, String> members = members();
        if (rule.columns().isEmpty()) {
            key = take(KEY_NAMES, members);
            value = take(VALUE_NAMES, members);
            noteDropped();
        } else {
            key = lines.bytes(joinedKey(members));
            value = lines.line();
        }
        return true;
    }

    /** Returns the string, number and boolean members as text. */
    private Map<String, String> members() throws BadRecordException {
        var members = new LinkedHashMap<String, String>();
        unused.clear();
        lines.members(
                (name, type, text) -> {
                    if (rule.columns().isEmpty()) {
                        unused.add(name);
                    }
                    if (type.isScalarValue() && type != JsonToken.VALUE_NULL) {
                        members.put(name, text);
                    }
                });
        return members;
    }

    private String joinedKey(Map<String, String> members) throws BadRecordException {
        var parts = new ArrayList<String>();
        for (String name : rule.columns()) {
            String part = members.get(name);
            if (part == null && members.isEmpty()) {
                throw lines.bad(
                        "no member '%s' for the key, and no other string or number; an array nested in"
                                        .formatted(name)
                                + " an object must be extracted into its own file");
            }
            if (part == null) {
                throw lines.bad(
                        "no member '%s' for the key; the members are: %s"
                                .formatted(name, Excerpt.list(members.keySet())));
            }
            parts.add(part);
        }
        return rule.key(lines::place, parts);
    }

    private byte[] take(List<String> spellings, Map<String, String> members)
            throws BadRecordException {
        String name = spellings.getFirst();
        for (String spelling : spellings) {
            String text = members.get(spelling);
            if (text != null) {
                unused.remove(spelling);
                return spelling.equals(name) ? lines.bytes(text) : lines.hexBytes(spelling, text);
            }
        }
        if (unused.contains("op") || unused.contains("commit")) {
            throw BadRecordException.withoutAdvice(
                    place(), "a line of a batch; use 'logkv write' or 'logkv apply' for this file");
        }
        throw lines.bad(
                unused.contains(name)
                        ? "'" + name + "' is null, an object or an array; such JSON needs --key"
                        : "neither '"
                                + name
                                + "' nor '"
                                + name
                                + BytesName.SNAKE_HEX
                                + "'; other JSON needs --key");
    }

    private void noteDropped() {
        recordsWithDropped += unused.isEmpty() ? 0 : 1;
        for (String name : unused) {
            if (droppedNames.size() < DROPPED_NAMES_MAX) {
                droppedNames.add(name);
            }
        }
    }

    @Override
    public List<String> warnings() {
        if (recordsWithDropped == 0) {
            return List.of();
        }
        return List.of(
                "%s records have members besides key and value, which were not imported: %s%s;"
                                .formatted(
                                        Humanize.count(recordsWithDropped),
                                        Excerpt.list(droppedNames),
                                        droppedNames.size() < DROPPED_NAMES_MAX ? "" : ", ...")
                        + " --key stores whole objects, and 'logkv write' sets buckets and expiry");
    }

    @Override
    public String place() {
        return lines.place();
    }

    @Override
    public byte[] key() {
        return key;
    }

    @Override
    public byte[] value() {
        return value;
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
