package dev.logkv.lua;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.MemorySegment;
import java.util.HexFormat;

/**
 * The text of a Lua pattern, with methods to parse and test its character classes. The pattern ends
 * at the first zero byte, and classes such as {@code %a} cover only ASCII.
 */
record PatternText(MemorySegment text) {
    private static final String SPECIAL = "^$*+?.([%-";

    /** Returns a byte, or 0 after the end. */
    int at(long p) {
        return p < text.byteSize() ? text.get(JAVA_BYTE, p) & 0xff : 0;
    }

    /** Returns whether no character is special. */
    boolean isPlain() {
        for (long p = 0; at(p) != 0; p++) {
            if (SPECIAL.indexOf(at(p)) >= 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns the end of the character class that starts at a position. */
    long classEnd(long p) {
        if (at(p) == '%') {
            if (at(p + 1) == 0) {
                throw new LuaError("malformed pattern (ends with '%')");
            }
            return p + 2;
        } else if (at(p) != '[') {
            return p + 1;
        }
        p += at(p + 1) == '^' ? 2 : 1;
        // A ']' at the start of a set is a literal, and does not close the set.
        do {
            if (at(p) == 0) {
                throw new LuaError("malformed pattern (missing ']')");
            }
            p += at(p) == '%' && at(p + 1) != 0 ? 2 : 1;
        } while (at(p) != ']');
        return p + 1;
    }

    /** Returns whether a byte belongs to the class from {@code p} to {@code end}. */
    boolean accepts(int c, long p, long end) {
        return switch (at(p)) {
            case '.' -> true;
            case '%' -> isInNamedClass(c, at(p + 1));
            case '[' -> at(p + 1) == '^' ? !isInSet(c, p + 2, end - 1) : isInSet(c, p + 1, end - 1);
            default -> at(p) == c;
        };
    }

    private boolean isInSet(int c, long p, long end) {
        boolean found = false;
        while (p < end && !found) {
            if (at(p) == '%') {
                found = isInNamedClass(c, at(p + 1));
                p += 2;
            } else if (at(p + 1) == '-' && p + 2 < end) {
                found = c >= at(p) && c <= at(p + 2);
                p += 3;
            } else {
                found = at(p++) == c;
            }
        }
        return found;
    }

    /**
     * Returns whether a byte is in a class such as {@code %d}, where {@code name} is the character
     * after the percent sign. An upper-case letter negates the class. A character that names no
     * class matches only itself.
     */
    private static boolean isInNamedClass(int c, int name) {
        boolean isComplement = name >= 'A' && name <= 'Z';
        boolean isLetter = (c | 0x20) >= 'a' && (c | 0x20) <= 'z';
        boolean isDigit = c >= '0' && c <= '9';
        return switch (isComplement ? name | 0x20 : name) {
            case 'a' -> isComplement != isLetter;
            case 'c' -> isComplement != (c < ' ' || c == 0x7f);
            case 'd' -> isComplement != isDigit;
            case 'l' -> isComplement != (isLetter && c >= 'a');
            case 'p' -> isComplement != (c > ' ' && c < 0x7f && !isLetter && !isDigit);
            case 's' -> isComplement != (c == ' ' || (c >= '\t' && c <= '\r'));
            case 'u' -> isComplement != (isLetter && c < 'a');
            case 'w' -> isComplement != (isLetter || isDigit);
            case 'x' -> isComplement != HexFormat.isHexDigit(c);
            case 'z' -> isComplement != (c == 0);
            default -> c == name;
        };
    }
}
