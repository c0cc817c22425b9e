package dev.logkv.cli.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed line of the configuration file. Error messages never quote the line's value, which may
 * be secret.
 *
 * @param rest what follows the name, with its quotes and comment
 */
record ConfigLine(String name, String rest) {

    private static final Pattern LINE =
            Pattern.compile("(?s)([\\w-]{1,64})(?:\\h*[=:](?:\\h+|$)|=|\\h+|$)(.*)");
    private static final Pattern COMMENT = Pattern.compile("(?s)(^|\\h)#.*");
    private static final Pattern MARGINS = Pattern.compile("^[\\h\ufeff]+|(?<!\\h)\\h++$");

    /** Returns whether a line has nothing but spaces and a comment. */
    static boolean isBlank(String line) {
        return withoutComment(trim(line)).isEmpty();
    }

    /** Splits a line that is not blank, or throws {@link IllegalArgumentException}. */
    static ConfigLine parse(String line) {
        Matcher parts = LINE.matcher(trim(line));
        if (!parts.matches()) {
            throw new IllegalArgumentException("expected a name and a value, such as 'port 6379'");
        }
        return new ConfigLine(Schema.name(parts.group(1)), parts.group(2));
    }

    /** Quotes and escapes a value if necessary, so that {@link #value} reads it back unchanged. */
    static String quote(String value) {
        return value.matches("[\\w/.][\\w/.:,@-]*")
                ? value
                : '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    boolean hasValue() {
        return !isBlank(rest);
    }

    /** Returns the value, or throws {@link IllegalArgumentException}. */
    String value() {
        if (!hasValue()) {
            throw new IllegalArgumentException(
                    name
                            + " needs a value"
                            + (rest.isEmpty() ? "" : "; one that begins with # needs quotes"));
        }
        char first = rest.charAt(0);
        if (first == '"' || first == '\'') {
            return unquote(first);
        }
        if (first >= '\u2018' && first <= '\u201f') {
            throw new IllegalArgumentException("the value has typographic quotes; use \" or '");
        }
        if (name.equals(Schema.PASSWORD) && !rest.matches("\\H+")) {
            throw new IllegalArgumentException(
                    "a password needs quotes if it has spaces, or a comment follows");
        }
        return withoutComment(rest);
    }

    private String unquote(char quote) {
        var value = new StringBuilder();
        int position = 1;
        while (position < rest.length()) {
            char next = rest.charAt(position++);
            if (next == quote) {
                if (!isBlank(rest.substring(position))) {
                    throw new IllegalArgumentException(
                            "only a comment may follow the closing quote");
                }
                return value.toString();
            }
            if (next == '\\' && quote == '"' && position < rest.length()) {
                next = rest.charAt(position++);
                if (next != '"' && next != '\\') {
                    throw new IllegalArgumentException(
                            "double each backslash between double quotes, or use single quotes");
                }
            }
            value.append(next);
        }
        throw new IllegalArgumentException("the closing quote is missing");
    }

    private static String withoutComment(String text) {
        return trim(COMMENT.matcher(text).replaceFirst(""));
    }

    private static String trim(String text) {
        return MARGINS.matcher(text).replaceAll("");
    }
}
