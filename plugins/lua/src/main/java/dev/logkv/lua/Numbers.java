package dev.logkv.lua;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_DOUBLE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/** Number conversions that give the same results as C, because Redis scripts depend on them. */
@SuppressWarnings("restricted") // calling native code is this module's purpose
final class Numbers {
    private static final MemorySegment STRTOD = Native.libc("strtod");
    private static final MemorySegment FORMAT = Arena.global().allocateFrom("%.*g");
    private static final MethodHandle SNPRINTF =
            Linker.nativeLinker()
                    .downcallHandle(
                            Native.libc("snprintf"),
                            FunctionDescriptor.of(
                                    JAVA_INT, ADDRESS, JAVA_LONG, ADDRESS, JAVA_INT, JAVA_DOUBLE),
                            Linker.Option.firstVariadicArg(3),
                            Linker.Option.critical(true));

    /** The number of significant digits with which any double survives formatting and parsing. */
    static final int EXACT_DIGITS = 17;

    /** A parsed number and the count of bytes consumed, which is 0 if the text is not a number. */
    record Parsed(double value, long length) {}

    private Numbers() {}

    /** Casts as x86-64 does, where NaN and values out of range give the smallest integer. */
    static long truncate(double value) {
        return value < 0x1p63 ? (long) value : Long.MIN_VALUE;
    }

    /** Casts to an unsigned integer as x86-64 does. */
    static long truncateUnsigned(double value) {
        return value >= 0x1p63 ? truncate(value - 0x1p63) ^ Long.MIN_VALUE : truncate(value);
    }

    /** Formats as {@code %.*g}, with at most {@link #EXACT_DIGITS} digits. */
    static String toText(double value, int digits) {
        long integer = (long) value;
        if (Double.compare((double) integer, value) == 0) {
            String text = Long.toString(integer);
            if (text.length() <= digits) {
                return text;
            }
        }
        byte[] text = new byte[32];
        try {
            MemorySegment target = MemorySegment.ofArray(text);
            int length =
                    (int) SNPRINTF.invokeExact(target, target.byteSize(), FORMAT, digits, value);
            return new String(text, 0, length, ISO_8859_1);
        } catch (Throwable e) {
            throw Native.unchecked(e);
        }
    }

    /** Formats a fraction without needless digits, as Redis does since 7.2: 0.1 stays 0.1. */
    static String toShortText(double value) {
        boolean isFraction = Double.isFinite(value) && value != Math.rint(value);
        for (int digits = EXACT_DIGITS - 2; isFraction && digits < EXACT_DIGITS; digits++) {
            String text = toText(value, digits);
            if (Double.parseDouble(text) == value) {
                return text;
            }
        }
        return toText(value, EXACT_DIGITS);
    }

    /** Parses the start of a C string as {@code strtod} does. */
    static Parsed parse(long address) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment end = arena.allocate(JAVA_LONG);
            double value = Native.callForDouble(STRTOD, address, end.address());
            return new Parsed(value, end.get(JAVA_LONG, 0) - address);
        }
    }

    /** Reads an unsigned integer. If it has more than eight bytes, returns its low 64 bits. */
    static long readInteger(MemorySegment source, long offset, int byteCount, boolean isBigEndian) {
        long value = 0;
        for (int i = 0; i < byteCount; i++) {
            long position = offset + (isBigEndian ? i : byteCount - 1 - i);
            value = value << 8 | (source.get(JAVA_BYTE, position) & 0xff);
        }
        return value;
    }

    /** Interprets the low bytes of an integer as two's complement. */
    static long signed(long value, int byteCount) {
        int unused = Math.max(0, Long.SIZE - 8 * byteCount);
        return value << unused >> unused;
    }

    static double unsigned(long value) {
        // Halve a value of 2^63 or more, convert it, and double it. Keeping the lowest bit makes
        // the result round correctly.
        return value >= 0 ? (double) value : 2 * (double) (value >>> 1 | (value & 1));
    }
}
