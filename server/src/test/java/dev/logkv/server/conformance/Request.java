package dev.logkv.server.conformance;

import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.Text;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A command and its arguments, with one character per byte. */
record Request(List<String> words) {
    private static final int SHOWN_CHARS_MAX = 48;
    private static final int SHOWN_WORDS_MAX = 16;

    static Request of(String... words) {
        return new Request(List.of(words));
    }

    /** Returns this request followed by a block of fields. */
    Request withFields(List<String> fields) {
        return new Request(
                Stream.of(words, List.of("FIELDS", "" + fields.size()), fields)
                        .flatMap(List::stream)
                        .toList());
    }

    String name() {
        return words.getFirst().toUpperCase(Locale.ROOT);
    }

    /** Returns an argument, or an empty string if the request ends before it. */
    String word(int index) {
        return index < words.size() ? words.get(index) : "";
    }

    /** Returns an argument as an integer, or 0 if it is not one. */
    long integer(int index) {
        return Numbers.isInteger(Text.bytes(word(index))) ? Long.parseLong(word(index)) : 0;
    }

    boolean has(String keyword) {
        return words.stream().anyMatch(keyword::equalsIgnoreCase);
    }

    @Override
    public String toString() {
        return words.stream()
                        .limit(SHOWN_WORDS_MAX)
                        .map(word -> word.isEmpty() ? "\"\"" : show(word, SHOWN_CHARS_MAX))
                        .collect(Collectors.joining(" "))
                + (words.size() > SHOWN_WORDS_MAX ? " ... (" + words.size() + " words)" : "");
    }

    /** Makes bytes printable, and leaves out the middle if they are many. */
    static String show(String bytes, int charsMax) {
        String shown =
                bytes.length() <= charsMax
                        ? bytes
                        : bytes.substring(0, charsMax / 2)
                                + ("<" + bytes.length() + " bytes>")
                                + bytes.substring(bytes.length() - charsMax / 2);
        return shown.chars()
                .mapToObj(c ->
                        c >= ' ' && c <= '~'
                                ? Character.toString(c)
                                : String.format(Locale.ROOT, "\\x%02x", c))
                .collect(Collectors.joining());
    }
}
