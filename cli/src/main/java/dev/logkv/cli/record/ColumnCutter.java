package dev.logkv.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.logkv.cli.console.KeyText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A fast parser for rows in the exact form that {@link Columns#encode} writes. It avoids the JSON
 * library, because an export parses every entry twice. Anything else is rejected, even equivalent
 * JSON. Not thread-safe.
 */
final class ColumnCutter {

    /** The escape letters that {@link Columns#encode} writes, and the characters they stand for. */
    private static final String ESCAPES = "\"\\bfnrt";

    private static final String ESCAPED = "\"\\\b\f\n\r\t";
    private static final String HEX_DIGITS = "0123456789ABCDEF";
    private static final byte[] ABSENT = Columns.ABSENT.getBytes(UTF_8);

    /** Bytes that must be escaped in a JSON string: quotes, backslashes and control characters. */
    private static final boolean[] SPECIAL = new boolean[256];

    static {
        Arrays.fill(SPECIAL, 0, ' ', true);
        SPECIAL['"'] = true;
        SPECIAL['\\'] = true;
    }

    private byte[] json = {};
    private int at;

    /**
     * The member names of the last value, with quotes and colon. The next value usually has the
     * same.
     */
    private final List<byte[]> labels = new ArrayList<>();

    /** The decoded names, or null if they must be decoded again. */
    private @Nullable List<String> names = List.of();

    /**
     * The buffer with the column texts. It is the JSON input itself until an escape has to be
     * decoded, and {@link #copy} from then on. Texts parsed before the switch keep their offsets.
     */
    private byte[] texts = json;

    private byte[] copy = {};
    private int copied;

    private int[] starts = new int[16];
    private int[] ends = new int[16];
    private int textStart;
    private int textEnd;
    private int count;
    private boolean isAscii;

    /** Parses a value, and returns false if {@link Columns#encode} did not produce it. */
    boolean cut(byte[] value) {
        json = value;
        texts = value;
        at = 0;
        count = 0;
        isAscii = true;
        if (next() != '{') {
            return false;
        }
        int end = value.length == 2 ? next() : members();
        if (end != '}' || at != value.length) {
            return false;
        }
        forgetLabels();
        return (isAscii || isUtf8()) && isNamed();
    }

    private boolean isUtf8() {
        return KeyText.utf8(texts == json ? json : Arrays.copyOf(texts, copied)) != null;
    }

    /** Reads all members and returns the byte after them. */
    private int members() {
        int after;
        do {
            if (!label() || !text()) {
                return -1;
            }
            count++;
            after = next();
        } while (after == ',');
        return after;
    }

    private int next() {
        return at < json.length ? json[at++] : -1;
    }

    /** Skips the name of a member. */
    private boolean label() {
        if (count < labels.size()) {
            byte[] expected = labels.get(count);
            int end = at + expected.length;
            if (end <= json.length && Arrays.equals(json, at, end, expected, 0, expected.length)) {
                at = end;
                return true;
            }
            forgetLabels();
        }
        int start = at;
        if (!string() || next() != ':') {
            return false;
        }
        labels.add(Arrays.copyOfRange(json, start, at));
        names = null;
        return true;
    }

    /** Drops the cached names from the current column on. */
    private void forgetLabels() {
        if (count < labels.size()) {
            labels.subList(count, labels.size()).clear();
            names = null;
        }
    }

    private boolean text() {
        if (!string() || isAbsentMarker()) {
            return false;
        }
        if (count == ends.length) {
            starts = Arrays.copyOf(starts, count * 2);
            ends = Arrays.copyOf(ends, count * 2);
        }
        starts[count] = textStart;
        ends[count] = textEnd;
        return true;
    }

    /**
     * Returns whether the text just parsed is {@link Columns#ABSENT}, the CSV marker for a missing
     * column, which {@link Columns#encode} never writes.
     */
    private boolean isAbsentMarker() {
        return Arrays.equals(texts, textStart, textEnd, ABSENT, 0, ABSENT.length);
    }

    /** Finds the text between two quotes. */
    private boolean string() {
        if (next() != '"') {
            return false;
        }
        textStart = texts == json ? at : copied;
        while (true) {
            int from = at;
            passPlain();
            if (texts != json) {
                System.arraycopy(json, from, texts, copied, at - from);
                copied += at - from;
            }
            int end = at;
            int special = next();
            if (special == '"') {
                textEnd = texts == json ? end : copied;
                return true;
            }
            int c = special == '\\' ? escaped() : -1;
            if (c < 0) {
                return false;
            }
            if (texts == json) {
                beginCopy(end);
            }
            texts[copied++] = (byte) c;
        }
    }

    private void passPlain() {
        byte[] bytes = json;
        int all = 0;
        int i = at;
        for (; i < bytes.length && !SPECIAL[bytes[i] & 0xff]; i++) {
            all |= bytes[i];
        }
        isAscii &= all >= 0;
        at = i;
    }

    private void beginCopy(int end) {
        if (copy.length < json.length) {
            copy = new byte[json.length + json.length / 4];
        }
        System.arraycopy(json, 0, copy, 0, end);
        texts = copy;
        copied = end;
    }

    /** Returns the escaped character, or -1 if the escape is not the canonical one. */
    private int escaped() {
        int kind = next();
        if (kind != 'u') {
            int index = ESCAPES.indexOf(kind);
            return index < 0 ? -1 : ESCAPED.charAt(index);
        }
        if (json.length - at < 4 || json[at] != '0' || json[at + 1] != '0') {
            return -1;
        }
        at += 2;
        int high = HEX_DIGITS.indexOf(next());
        int low = HEX_DIGITS.indexOf(next());
        int c = high * 16 + low;
        return high >= 0 && low >= 0 && c < ' ' && ESCAPED.indexOf(c) < 0 ? c : -1;
    }

    /**
     * Decodes the names if they have changed; returns false if they are invalid or not distinct.
     */
    private boolean isNamed() {
        if (names != null) {
            return true;
        }
        var words = new ArrayList<String>(labels.size());
        for (byte[] label : labels) {
            String name = name(label);
            if (name == null) {
                return false;
            }
            words.add(name);
        }
        if (new HashSet<>(words).size() < words.size()) {
            return false;
        }
        names = words;
        return true;
    }

    private static @Nullable String name(byte[] label) {
        var cutter = new ColumnCutter();
        cutter.json = label;
        cutter.texts = label;
        cutter.string();
        return KeyText.utf8(Arrays.copyOfRange(cutter.texts, cutter.textStart, cutter.textEnd));
    }

    /** Returns the column names of the last value. The list is reused until the names change. */
    List<String> names() {
        return requireNonNull(names);
    }

    /** Returns the text of a column of the last value. */
    String text(int column) {
        return new String(texts, starts[column], ends[column] - starts[column], UTF_8);
    }

    /** Returns how many columns the last value has. */
    int count() {
        return count;
    }

    /** Returns the UTF-8 buffer that holds the texts of the last value. */
    byte[] texts() {
        return texts;
    }

    /** Returns where a text begins in {@link #texts}. */
    int start(int column) {
        return starts[column];
    }

    /** Returns where a text ends in {@link #texts}. */
    int end(int column) {
        return ends[column];
    }
}
