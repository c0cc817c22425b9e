package dev.logkv.server.search.index;

import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Names;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.type.geo.Point;
import dev.logkv.server.type.json.JsonPath;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.io.NumberInput;

/**
 * Turns the values of one field of one key into the entries that the index needs for them.
 *
 * <p>A value is a hash's bytes, or JSON text. A JSON array stands for its elements, and null for
 * nothing. Objects have no tags or words.
 */
final class Postings {
    /** The most postings of a key, so that its expiry or eviction fits into one commit. */
    private static final int COUNT_MAX = 25_000;

    /** The distance between the words of two values, which no phrase spans. */
    private static final int VALUE_GAP = 2;

    /** The estimated heap size of a posting, without its term. */
    private static final int POSTING_BYTES = 128;

    private final Keyspace keyspace;
    private final Schema schema;
    private final Field field;
    private final Map<String, byte[]> byHead = new LinkedHashMap<>();
    private final Map<String, Positions> byWord = new HashMap<>();
    private final Map<String, String> longWords = new HashMap<>();

    // For Gaps: the position at which each text of the field starts, and the word count of the
    // earlier texts. A JSON array has one text for each element.
    private final Positions valueStarts = new Positions();
    private final Positions wordsBefore = new Positions();

    private int words;
    private int position;
    private boolean hasValue;

    /**
     * Computes the postings.
     *
     * @throws CommandException if a value does not fit the field
     */
    Postings(Keyspace keyspace, Schema schema, Field field, List<byte[]> values) {
        this.keyspace = keyspace;
        this.schema = schema;
        this.field = field;
        if (field.has(Field.Option.NOINDEX)) {
            return;
        }
        if (field.kind() instanceof VectorSpace space) {
            addVectors(space, values);
        } else {
            values.forEach(field.path() == null ? this::addScalar : this::addJson);
            addWords();
        }
        if (!hasValue && field.has(Field.Option.INDEXMISSING)) {
            put(Heads.missing(field), Bytes.EMPTY);
        }
    }

    /** Returns the postings' values by their terms. */
    Map<String, byte[]> byHead() {
        return byHead;
    }

    /**
     * Returns the tags and words that their terms have only in a shortened form, by those terms.
     */
    Map<String, String> longWords() {
        return longWords;
    }

    /** Returns the length of a text, without its stop words. */
    int words() {
        return words;
    }

    Gaps gaps() {
        return words == 0 ? Gaps.NONE : new Gaps(valueStarts.toArray(), wordsBefore.toArray());
    }

    private void addJson(byte[] json) {
        switch (json[0]) {
            case 'n' -> {}
            case '[' -> {
                hasValue = true;
                JsonPath.forEachElement(keyspace, json, this::addJson);
            }
            case '"' ->
                    addScalar(field.kind() instanceof Kind.Numeric ? json : JsonPath.unquote(json));
            default -> {
                hasValue = true;
                if (json[0] != '{' || !(field.isText() || field.kind() instanceof Kind.Tag)) {
                    addScalar(json);
                }
            }
        }
    }

    private void addScalar(byte[] value) {
        hasValue = true;
        if (field.kind() instanceof Kind.Numeric) {
            put(
                    Heads.number(
                            field, Numbers.parseDouble(value, "ERR the value is not a number")),
                    Bytes.EMPTY);
        } else if (field.kind() instanceof Kind.Geo) {
            addPoint(Text.of(value));
        } else if (field.kind() instanceof Kind.Tag(String separator)) {
            addTags(Text.of(value), separator);
        } else {
            addText(value);
        }
    }

    private void addText(byte[] value) {
        valueStarts.add(position);
        wordsBefore.add(words);
        if (value.length == 0 && field.has(Field.Option.INDEXEMPTY)) {
            addWord("");
        } else {
            keyspace.overlay().budget().reserve(value.length); // for the positions
            Words.forEach(Text.of(value), this::addWord);
            position += VALUE_GAP;
        }
    }

    private void addPoint(String text) {
        Point point = Kind.Geo.parse(text);
        if (point == null) {
            throw new CommandException("ERR the value is not a longitude and a latitude");
        }
        put(
                Heads.number(field, Point.of(point.longitude(), point.latitude()).score()),
                Bytes.EMPTY);
    }

    private void addTags(String tags, String separator) {
        for (int from = 0; from <= tags.length(); ) {
            int found = separator.isEmpty() ? -1 : tags.indexOf(separator, from);
            int to = found < 0 ? tags.length() : found;
            String tag = field.fold(tags.substring(from, to).strip());
            if (!tag.isEmpty() || field.has(Field.Option.INDEXEMPTY)) {
                putWord(tag, Bytes.EMPTY);
            }
            from = to + 1;
        }
    }

    private void putWord(String word, byte[] value) {
        String head = Heads.word(field, word);
        put(head, value);
        if (Names.isLong(word.length())) {
            longWords.put(head, word);
        }
    }

    private void addWord(String word) {
        if (!schema.stopWords().contains(word)) {
            byWord.computeIfAbsent(word, _ -> new Positions()).add(position++);
            words++;
            checkCount(byWord.size());
        }
    }

    private void addWords() {
        var stemmer = new Stemmer(schema.language());
        var byForm = new HashMap<String, Positions>();
        byWord.forEach((word, list) -> {
            int[] positions = list.toArray();
            putWord(word, new Occurrences(words, positions).encode());
            String stem = Form.STEM.isIn(field) ? stemmer.stem(word) : word;
            if (!stem.equals(word)) {
                byForm.computeIfAbsent(Heads.of(Form.STEM, field, stem), _ -> new Positions())
                        .addAll(positions);
            }
            String sound = Form.SOUND.isIn(field) ? Form.soundOf(word) : "";
            if (!sound.isEmpty()) {
                byForm.computeIfAbsent(Heads.of(Form.SOUND, field, sound), _ -> new Positions())
                        .addAll(positions);
            }
        });
        byForm.forEach((head, positions) ->
                put(head, new Occurrences(words, positions.toArray()).encode()));
    }

    private void addVectors(VectorSpace space, List<byte[]> values) {
        var stored = new ByteArrayOutputStream(space.bytes());
        for (byte[] value : values) {
            if (field.path() == null) {
                stored.writeBytes(space.fromBinary(value));
            } else if (value[0] != 'n') {
                keyspace.overlay().budget().reserve(2L * space.bytes());
                stored.writeBytes(space.fromNumbers(parseVector(value, space.dimensions())));
            }
        }
        hasValue = stored.size() > 0;
        if (hasValue) {
            put(Heads.vector(field), stored.toByteArray());
        }
    }

    private double[] parseVector(byte[] json, int dimensions) {
        double[] numbers = new double[dimensions];
        int[] count = {0};
        if (json[0] == '[') {
            JsonPath.forEachElement(
                    keyspace,
                    json,
                    element -> {
                        if (count[0] == dimensions
                                || (element[0] != '-' && !Character.isDigit(element[0]))) {
                            throw notVector(dimensions);
                        }
                        numbers[count[0]++] = NumberInput.parseDouble(Text.of(element), true);
                    });
        }
        if (count[0] != dimensions) {
            throw notVector(dimensions);
        }
        return numbers;
    }

    private static CommandException notVector(int dimensions) {
        return new CommandException("ERR the value is not an array of " + dimensions + " numbers");
    }

    private void put(String head, byte[] value) {
        if (byHead.put(head, value) == null) {
            checkCount(byHead.size());
            keyspace.overlay().budget().reserve((long) POSTING_BYTES + head.length());
        }
    }

    static void checkCount(int count) {
        if (count > COUNT_MAX) {
            throw new CommandException(
                    "ERR the key has more than "
                            + COUNT_MAX
                            + " different tags, numbers, words, stems and sounds");
        }
    }

    /** A growing list of a word's positions. */
    private static final class Positions {
        private int[] all = new int[2];
        private int count;

        void add(int position) {
            if (count == all.length) {
                all = Arrays.copyOf(all, 2 * count);
            }
            all[count++] = position;
        }

        void addAll(int[] positions) {
            for (int position : positions) {
                add(position);
            }
        }

        int[] toArray() {
            Arrays.sort(all, 0, count);
            return Arrays.copyOf(all, count);
        }
    }
}
