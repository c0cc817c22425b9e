package dev.logkv.server.type.json;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Parses a {@link Path} by recursive descent. Spaces are allowed inside brackets.
 *
 * <pre>
 * steps    := { ( "." | ".." ) ( name | "*" | brackets ) | brackets }
 * brackets := "[" ( "*" | "?" any | string { "," string } | index { "," index } | slice ) "]"
 * slice    := [ index ] ":" [ index ] [ ":" [ index ] ]
 * any      := all { "||" all }
 * all      := test { "&amp;&amp;" test }
 * test     := "(" any ")" | path | operand ( "==" | "!=" | "&lt;" | "&lt;=" | "&gt;" | "&gt;=" ) operand
 * operand  := ( "@" | "$" ) steps | string | number | "true" | "false" | "null"
 * </pre>
 */
final class PathParser {

    /** The operators of other servers. */
    private static final Pattern UNSUPPORTED = Pattern.compile("=~|![^=]| n?in\\b");

    private static final int BYTES_MAX = 64 << 10;

    /** The most filters and parentheses that may be nested. */
    private static final int NESTING_MAX = 64;

    /** An upper estimate of the heap memory for each byte of a path. */
    private static final int HEAP_FACTOR = 64;

    private static final String NAME_SYMBOLS = "-_:/$#%+^~";
    private static final int END = -1;

    private final byte[] source;
    private final Work work;
    private final List<List<Selector>> rootOperands = new ArrayList<>();
    private int position;
    private int nesting;

    private PathParser(byte[] source, Work work) {
        this.source = source;
        this.work = work;
    }

    /** Parses a path, or fails the command. */
    static Path parse(byte[] source, Work work) {
        Path path = read(source, work);
        if (path.steps().stream().anyMatch(Selector::isList)) {
            work.expectLookups(path);
        }
        return path;
    }

    /** Like {@link #parse}, but does not keep the path's memory reserved. */
    static Path parseBriefly(byte[] source, Work work) {
        Path[] parsed = {Path.OMITTED};
        work.briefly(() -> parsed[0] = parse(source, work));
        return parsed[0];
    }

    private static Path read(byte[] source, Work work) {
        if (source.length > BYTES_MAX) {
            throw new CommandException("ERR a JSON path can have at most " + BYTES_MAX + " bytes");
        }
        work.reserve((long) HEAP_FACTOR * source.length);
        Strings.checkUtf8(source);
        return new PathParser(source, work).path();
    }

    private Path path() {
        boolean isModern = peek(0) == '$' && (peek(1) == END || peek(1) == '.' || peek(1) == '[');
        var steps = new ArrayList<Selector>();
        if (isModern || (source.length == 1 && peek(0) == '.')) {
            position++;
        } else if (peek(0) != '.') {
            steps.add(afterDot());
        }
        steps.addAll(steps());
        if (peek(0) != END) {
            throw invalid();
        }
        return new Path(source, !isModern, steps, rootOperands);
    }

    private List<Selector> steps() {
        var steps = new ArrayList<Selector>();
        while (peek(0) == '.' || peek(0) == '[') {
            boolean descends = take("..");
            position += !descends && peek(0) == '.' ? 1 : 0;
            steps.add(descends ? new Selector.Descendants(afterDot()) : afterDot());
        }
        return steps;
    }

    private Selector afterDot() {
        if (take("*")) {
            return Selector.Children.ALL;
        }
        if (take("[")) {
            Selector selector = inBrackets();
            expect("]");
            return selector;
        }
        int start = skipSome(PathParser::isInName);
        return new Selector.Names(List.of(Strings.quote(source, start, position)));
    }

    private Selector inBrackets() {
        if (takeToken("*")) {
            return Selector.Children.ALL;
        }
        if (takeToken("?")) {
            return new Selector.Children(any());
        }
        if (isAtString()) {
            return new Selector.Names(separated(",", this::string));
        }
        long from = 0;
        if (peek(0) != ':') {
            List<Long> indexes = separated(",", this::index);
            if (indexes.size() > 1 || peek(0) != ':') {
                return new Selector.Indexes(indexes);
            }
            from = indexes.getFirst();
        }
        expect(":");
        long to = indexOr(Long.MAX_VALUE);
        long step = takeToken(":") ? indexOr(1) : 1;
        if (step <= 0) {
            throw invalid();
        }
        return new Selector.Slice(from, to, step);
    }

    private Filter any() {
        if (++nesting > NESTING_MAX) {
            throw new CommandException(
                    "ERR a JSON path can nest at most " + NESTING_MAX + " filters and parentheses");
        }
        Filter any =
                new Filter.Any(separated("||", () -> new Filter.All(separated("&&", this::test))));
        nesting--;
        return any;
    }

    private Filter test() {
        if (takeToken("(")) {
            Filter inner = any();
            expect(")");
            return inner;
        }
        Filter.Operand left = operand();
        if (takeToken("==")) {
            return new Filter.Compares(left, null, operand());
        }
        if (takeToken("!=")) {
            return new Filter.Not(new Filter.Compares(left, null, operand()));
        }
        if (peek(0) == '<' || peek(0) == '>') {
            int wanted = source[position++] == '<' ? -1 : 1;
            boolean allowsEqual = take("=");
            IntPredicate order = sign -> sign == 0 ? allowsEqual : Integer.signum(sign) == wanted;
            return new Filter.Compares(left, order, operand());
        }
        if (left instanceof Filter.Literal) {
            throw invalid();
        }
        return new Filter.Exists(left);
    }

    private Filter.Operand operand() {
        if (takeToken("@")) {
            return new Filter.FromCurrent(steps());
        }
        if (take("$")) {
            rootOperands.add(steps());
            return new Filter.FromRoot(rootOperands.size() - 1);
        }
        if (isAtString()) {
            return new Filter.Literal(new JsonText(string(), work));
        }
        int start = skipSome(next -> isAlphanumeric(next) || "+-.".indexOf(next) >= 0);
        try {
            var word = new JsonInput(Arrays.copyOfRange(source, start, position), work);
            return new Filter.Literal(new JsonText(word.bytes(), work));
        } catch (CommandException e) {
            position = start;
            throw e.abortsTransaction() ? e : invalid();
        }
    }

    /** Reads a string in single or double quotes, and returns its compact form. */
    private byte[] string() {
        if (!isAtString()) {
            throw invalid();
        }
        int quote = source[position++];
        int start = position;
        while (peek(0) != quote) {
            if (peek(0) == END) {
                throw invalid();
            }
            position += peek(0) == '\\' ? 2 : 1;
        }
        return Strings.quote(source, start, position++);
    }

    private long indexOr(long omitted) {
        skipSpaces();
        return peek(0) == ':' || peek(0) == ']' ? omitted : index();
    }

    private long index() {
        skipSpaces();
        int start = skipSome(next -> next == '-' || isDigit(next));
        try {
            return Long.parseLong(Text.of(Arrays.copyOfRange(source, start, position)));
        } catch (NumberFormatException _) {
            position = start;
            throw invalid();
        }
    }

    private <T> List<T> separated(String separator, Supplier<T> part) {
        var parts = new ArrayList<T>();
        do {
            parts.add(part.get());
        } while (takeToken(separator));
        return parts;
    }

    private boolean isAtString() {
        skipSpaces();
        return peek(0) == '"' || peek(0) == '\'';
    }

    private static boolean isInName(int next) {
        return isAlphanumeric(next) || next > Byte.MAX_VALUE || NAME_SYMBOLS.indexOf(next) >= 0;
    }

    private static boolean isAlphanumeric(int next) {
        return isDigit(next) || (next >= 'a' && next <= 'z') || (next >= 'A' && next <= 'Z');
    }

    private static boolean isDigit(int next) {
        return next >= '0' && next <= '9';
    }

    /** Skips at least one byte that passes a test, and returns the position of the first. */
    private int skipSome(IntPredicate test) {
        int start = position;
        while (peek(0) != END && test.test(peek(0))) {
            position++;
        }
        if (position == start) {
            throw invalid();
        }
        return start;
    }

    private void skipSpaces() {
        while (peek(0) == ' ' || peek(0) == '\t' || peek(0) == '\n' || peek(0) == '\r') {
            position++;
        }
    }

    private void expect(String token) {
        if (!takeToken(token)) {
            throw invalid();
        }
    }

    /** Like {@link #take}, after any spaces. */
    private boolean takeToken(String token) {
        skipSpaces();
        return take(token);
    }

    /** Skips a text if it comes next, and returns whether it did. */
    private boolean take(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (peek(i) != text.charAt(i)) {
                return false;
            }
        }
        position += text.length();
        return true;
    }

    private int peek(int ahead) {
        return position + ahead < source.length ? source[position + ahead] & 0xff : END;
    }

    private CommandException invalid() {
        return new CommandException(
                "ERR invalid JSON path at byte "
                        + Math.min(position, source.length)
                        + " of '"
                        + Text.excerpt(source)
                        + (UNSUPPORTED.matcher(Text.of(source)).find()
                                ? "'; filters do not support =~, ! and in"
                                : "'"));
    }
}
