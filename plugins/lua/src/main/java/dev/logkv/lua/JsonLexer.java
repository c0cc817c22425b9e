package dev.logkv.lua;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.foreign.MemorySegment;
import java.util.HexFormat;

/**
 * Splits JSON into tokens, and pushes each string, number, boolean and null onto the Lua stack. It
 * is as lenient as Redis's cjson: strings may contain any byte but zero, which ends the input, and
 * numbers may have any form that C's {@code strtod} accepts.
 */
final class JsonLexer {
    /** A kind of token, named as in cjson's messages. */
    enum Token {
        OBJ_BEGIN,
        OBJ_END,
        ARR_BEGIN,
        ARR_END,
        STRING,
        NUMBER,
        BOOLEAN,
        NULL,
        COLON,
        COMMA,
        END,
        ERROR
    }

    /** An integer with up to this many digits is exact as a double. */
    private static final int INTEGER_DIGITS_MAX = 15;

    private static final int UNICODE_ESCAPE_BYTES = 6;

    private final Stack lua;
    private final MemorySegment input;
    private final boolean allowsInvalidNumbers;
    private long position;
    private long tokenStart;
    private String problem = "";

    JsonLexer(Stack lua, MemorySegment input, boolean allowsInvalidNumbers) {
        this.lua = lua;
        this.input = input;
        this.allowsInvalidNumbers = allowsInvalidNumbers;
    }

    long position() {
        return position;
    }

    Token next() {
        int c = peek(0);
        while (c == ' ' || c == '\t' || c == '\n' || c == '\r') {
            position++;
            c = peek(0);
        }
        tokenStart = position;
        return switch (c) {
            case 0 -> Token.END;
            case '{' -> skip(Token.OBJ_BEGIN);
            case '}' -> skip(Token.OBJ_END);
            case '[' -> skip(Token.ARR_BEGIN);
            case ']' -> skip(Token.ARR_END);
            case ':' -> skip(Token.COLON);
            case ',' -> skip(Token.COMMA);
            case '"' -> string();
            default -> c == '-' || isDigit(c) ? number() : word();
        };
    }

    /** Returns the error for the last token. */
    LuaError unexpected(Token token, String expected) {
        String found = token == Token.ERROR ? problem : "T_" + token;
        return new LuaError(
                "Expected "
                        + expected
                        + " but found "
                        + found
                        + " at character "
                        + (tokenStart + 1));
    }

    private Token word() {
        boolean isTrue = take("true");
        if (isTrue || take("false")) {
            lua.push(isTrue);
            return Token.BOOLEAN;
        } else if (take("null")) {
            lua.pushNull();
            return Token.NULL;
        }
        return allowsInvalidNumbers && isInvalidNumber() ? number() : error("invalid token");
    }

    private Token number() {
        if (!allowsInvalidNumbers && isInvalidNumber()) {
            return error("invalid number");
        }
        long integer = 0;
        int length = 0;
        for (; length < INTEGER_DIGITS_MAX && isDigit(peek(length)); length++) {
            integer = integer * 10 + (peek(length) - '0');
        }
        int following = peek(length);
        Numbers.Parsed number =
                length > 0 && (following == ',' || following == '}' || following == ']')
                        ? new Numbers.Parsed((double) integer, length)
                        : Numbers.parse(input.address() + position);
        if (number.length() == 0) {
            return error("invalid number");
        }
        position += number.length();
        lua.push(number.value());
        return Token.NUMBER;
    }

    /** Returns whether a number starts here that C accepts and JSON does not. */
    private boolean isInvalidNumber() {
        int start = peek(0) == '-' ? 1 : 0;
        if (peek(start) == '0') {
            return (peek(start + 1) | 0x20) == 'x' || isDigit(peek(start + 1));
        }
        return peek(0) == '+' || matches(start, "inf", 0x20) || matches(start, "nan", 0x20);
    }

    private Token string() {
        long copied = ++position;
        Output unescaped = null;
        for (int c = peek(0); c != '"'; c = peek(0)) {
            if (c == 0) {
                return error("unexpected end of string");
            } else if (c != '\\') {
                position++;
                continue;
            }
            unescaped = unescaped == null ? lua.guard().newOutput() : unescaped;
            unescaped.put(input, copied, position);
            int escape = JsonEncoder.ESCAPE_LETTERS.indexOf(peek(1));
            if (escape >= 0) {
                unescaped.put(JsonEncoder.ESCAPED.charAt(escape));
                position += 2;
            } else if (peek(1) != 'u') {
                return error("invalid escape code");
            } else if (!unescapeUnicode(unescaped)) {
                return error("invalid unicode escape code");
            }
            copied = position;
        }
        lua.push(
                unescaped == null
                        ? input.asSlice(copied, position - copied)
                        : unescaped.put(input, copied, position).segment());
        return skip(Token.STRING);
    }

    private boolean unescapeUnicode(Output out) {
        int code = codeUnit(0);
        if (code < 0 || Character.isLowSurrogate((char) code)) {
            return false;
        } else if (Character.isHighSurrogate((char) code)) {
            int low = codeUnit(UNICODE_ESCAPE_BYTES);
            if (low < 0 || !Character.isLowSurrogate((char) low)) {
                return false;
            }
            code = Character.toCodePoint((char) code, (char) low);
        }
        position += (long) UNICODE_ESCAPE_BYTES * Character.charCount(code);
        out.put(MemorySegment.ofArray(Character.toString(code).getBytes(UTF_8)));
        return true;
    }

    /** Returns the value of the Unicode escape sequence at an offset, or -1. */
    private int codeUnit(int offset) {
        int code = 0;
        for (int i = offset + 2; i < offset + UNICODE_ESCAPE_BYTES; i++) {
            if (!HexFormat.isHexDigit(peek(i))) {
                return -1;
            }
            code = code << 4 | HexFormat.fromHexDigit(peek(i));
        }
        return matches(offset, "\\u", 0) ? code : -1;
    }

    private boolean take(String word) {
        boolean found = matches(0, word, 0);
        position += found ? word.length() : 0;
        return found;
    }

    /**
     * Returns whether the input has a word at an offset from the current position.
     *
     * @param bits ORed into each input byte before comparing: 0x20 to ignore case, or 0
     */
    private boolean matches(int offset, String word, int bits) {
        for (int i = 0; i < word.length(); i++) {
            if ((peek(offset + i) | bits) != word.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private Token skip(Token token) {
        position++;
        return token;
    }

    private Token error(String problem) {
        this.problem = problem;
        tokenStart = position;
        return Token.ERROR;
    }

    private int peek(int offset) {
        long index = position + offset;
        return index < input.byteSize() ? input.get(JAVA_BYTE, index) & 0xff : 0;
    }

    private static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }
}
