package dev.logkv.server.resp;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Splits a request that was typed as one line, with the quoting rules of {@code redis-cli}. */
public final class InlineRequest {
    private static final Pattern HTTP =
            Pattern.compile(
                    "(?is)host:.*|post\\s.*|(get|head|put|delete|options|patch|connect|trace|pri) \\S+ HTTP/\\d\\.\\d");

    private final String line;
    private int position;

    private InlineRequest(String line) {
        this.line = line;
    }

    /**
     * Returns the arguments of a line. HTTP is refused, because a web page could otherwise send
     * commands to a local server in the body of a request.
     */
    public static byte[][] split(String line) throws ProtocolException {
        if (mayBeHttp(line) && HTTP.matcher(line).matches()) {
            throw new ProtocolException("this port speaks the Redis protocol, not HTTP");
        }
        var request = new InlineRequest(line);
        var arguments = new ArrayList<byte[]>();
        while (request.position < line.length()) {
            if (request.isAtSeparator()) {
                request.position++;
            } else {
                arguments.add(request.argument());
            }
        }
        return arguments.toArray(byte[][]::new);
    }

    /**
     * Returns whether a line could be HTTP. This cheap test avoids the regular expression for most
     * requests.
     */
    private static boolean mayBeHttp(String line) {
        return line.indexOf('/') >= 0
                || line.indexOf(':') >= 0
                || line.regionMatches(true, 0, "post", 0, 4);
    }

    private byte[] argument() throws ProtocolException {
        var argument = new StringBuilder();
        while (!isAtSeparator()) {
            char next = line.charAt(position++);
            if (next == '"' || next == '\'') {
                quoted(next, argument);
            } else {
                argument.append(next);
            }
        }
        return Text.bytes(argument.toString());
    }

    private void quoted(char quote, StringBuilder argument) throws ProtocolException {
        while (position < line.length()) {
            char next = line.charAt(position++);
            if (next == quote) {
                if (isAtSeparator()) {
                    return;
                }
                break;
            }
            boolean escapes =
                    next == '\\'
                            && position < line.length()
                            && (quote == '"' || line.charAt(position) == quote);
            argument.append(escapes ? escaped() : next);
        }
        throw new ProtocolException("unbalanced quotes in request");
    }

    private char escaped() {
        char code = line.charAt(position++);
        if (code == 'x'
                && position + 1 < line.length()
                && HexFormat.isHexDigit(line.charAt(position))
                && HexFormat.isHexDigit(line.charAt(position + 1))) {
            position += 2;
            return (char) HexFormat.fromHexDigits(line, position - 2, position);
        }
        int index = "nrtba".indexOf(code);
        return index < 0 ? code : "\n\r\t\b\007".charAt(index);
    }

    private boolean isAtSeparator() {
        return position == line.length() || " \t\r\n\013\f".indexOf(line.charAt(position)) >= 0;
    }
}
