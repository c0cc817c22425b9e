package dev.logkv.server.search.query;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Words;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Reads the tokens of a query or an expression, and keeps the position in its text. */
public final class Scanner {
    /** What {@link #peek} returns at the end. */
    public static final int END = -1;

    private static final int BYTES_MAX = 1 << 20;
    private static final int DEPTH_MAX = 128;
    private static final Pattern ESCAPE = Pattern.compile("\\\\([\\p{Punct}\\s])");

    private final String text;
    private final Map<String, String> parameters;
    private int offset;
    private int depth;
    private long expandedBytes;

    public Scanner(String text, Map<String, String> parameters) {
        if (text.length() > BYTES_MAX) {
            throw new CommandException("ERR a query can have at most 1 MiB");
        }
        this.text = text;
        this.parameters = parameters;
    }

    /** Returns the next byte, which may be a space. */
    public int current() {
        return offset < text.length() ? text.charAt(offset) : END;
    }

    /** Skips spaces, and returns the next byte. */
    public int peek() {
        skipWhile(character -> character <= ' ');
        return current();
    }

    public void skipWhile(IntPredicate test) {
        while (offset < text.length() && test.test(text.charAt(offset))) {
            offset++;
        }
    }

    /** Returns whether a symbol is next, after any spaces. It ignores case. */
    public boolean sees(String symbol) {
        return peek() != END && text.regionMatches(true, offset, symbol, 0, symbol.length());
    }

    /** Consumes a symbol if it is next. */
    public boolean accept(String symbol) {
        boolean isNext = sees(symbol);
        offset += isNext ? symbol.length() : 0;
        return isNext;
    }

    /** Consumes a symbol only if a certain byte follows it, after any spaces. */
    boolean acceptBefore(String symbol, char following) {
        int start = offset;
        boolean isNext = accept(symbol) && peek() == following;
        offset = isNext ? offset : start;
        return isNext;
    }

    public void expect(String symbol) {
        if (!accept(symbol)) {
            throw error("expected " + symbol);
        }
    }

    /** Reads the bytes that pass a test or follow a backslash, and removes the backslashes. */
    public String take(IntPredicate test) {
        var taken = new StringBuilder();
        while (offset < text.length()) {
            char character = text.charAt(offset);
            if (character == '\\' && offset + 1 < text.length()) {
                offset++;
            } else if (!test.test(character)) {
                break;
            }
            taken.append(text.charAt(offset++));
        }
        return taken.toString();
    }

    /** Reads a word, such as the name of a field. */
    public String word() {
        String word = take(Words::isLetter);
        if (word.isEmpty()) {
            throw error("expected a word");
        }
        return word;
    }

    /** Reads a name after its {@code $}, and returns the parameter's value. */
    public String parameter() {
        String name = word();
        String value = parameters.get(name);
        if (value == null) {
            throw new CommandException("ERR No such parameter " + Arguments.quote(name));
        }
        expandedBytes += value.length();
        if (text.length() + expandedBytes > BYTES_MAX) {
            throw new CommandException(
                    "ERR a query can have at most 1 MiB, with the values of its parameters");
        }
        return value;
    }

    /** Reads a parameter, or a number or word as it is written. */
    public String value() {
        return accept("$")
                ? parameter()
                : take(next -> Words.isLetter(next) || "+-.".indexOf(next) >= 0);
    }

    /** Parses a number, which may be infinite. */
    public double number(String digits) {
        double number = Arguments.parseNumber(digits);
        if (Double.isNaN(number)) {
            throw error(Arguments.quote(digits) + " is not a number");
        }
        return number;
    }

    /** Returns whether the current byte is a quote that a later one closes. */
    public boolean isAtQuoted() {
        return (current() == '"' || current() == '\'') && text.indexOf(current(), offset + 1) >= 0;
    }

    /** Reads the text between the current quote and the closing one, with its backslashes. */
    public String quoted() {
        int quote = current();
        int start = ++offset;
        var _ = take(next -> next != quote);
        if (current() != quote) {
            throw error("a quote is not closed");
        }
        return text.substring(start, offset++);
    }

    /** Like {@link #quoted}, but {@linkplain #unescape unescapes} the text. */
    public String unquoted() {
        return unescape(quoted());
    }

    /**
     * Removes the backslashes that escape punctuation or a space, and keeps others, as Redis does.
     */
    static String unescape(String escaped) {
        return escaped.indexOf('\\') < 0 ? escaped : ESCAPE.matcher(escaped).replaceAll("$1");
    }

    /**
     * Returns whether the current byte is a star that a word, a parameter or a quote follows at
     * once.
     */
    boolean isAtSuffix() {
        int next = offset + 1 < text.length() ? text.charAt(offset + 1) : ' ';
        return current() == '*' && (Words.isLetter(next) || "$\\\"".indexOf(next) >= 0);
    }

    /** Reads {@code {$name: value; ...}}. The reader gets each name, and must read its value. */
    void attributes(Consumer<String> reader) {
        expect("{");
        while (!accept("}")) {
            expect("$");
            String name = word();
            expect(":");
            reader.accept(name);
            var _ = accept(";");
        }
    }

    /** Parses a nested part, and fails if it is too deep for the stack. */
    public <T> T nested(Supplier<T> parser) {
        if (++depth > DEPTH_MAX) {
            throw new CommandException(
                    "ERR a query can be nested at most " + DEPTH_MAX + " levels deep");
        }
        T part = parser.get();
        depth--;
        return part;
    }

    public CommandException error(String problem) {
        return new CommandException(
                "ERR Syntax error at offset "
                        + offset
                        + " near "
                        + Arguments.quote(text.substring(offset))
                        + ": "
                        + problem);
    }
}
