package dev.logkv.server.rdb;

import static dev.logkv.server.rdb.RdbException.require;

import dev.logkv.server.resp.Numbers;
import java.math.BigInteger;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Converts CBOR (RFC 8949) to JSON text. It reads only what Redis's JSON module writes: JSON's
 * types with definite lengths, and {@link TypedArray}s. Strings are not checked to be UTF-8.
 */
final class CborDecoder {
    private static final int DEPTH_MAX = 128;

    // The major types.
    private static final int UNSIGNED = 0;
    private static final int NEGATIVE = 1;
    private static final int BYTES = 2;
    private static final int STRING = 3;
    private static final int ARRAY = 4;
    private static final int MAP = 5;
    private static final int TAG = 6;

    // The initial bytes of simple values and floats.
    private static final int FALSE = 0xf4;
    private static final int TRUE = 0xf5;
    private static final int NULL = 0xf6;
    private static final int FLOAT_16 = 0xf9;
    private static final int FLOAT_32 = 0xfa;
    private static final int FLOAT_64 = 0xfb;

    /** The lowest value of an initial byte's last five bits that announces further bytes. */
    private static final int ARGUMENT_8 = 24;

    private static final int ARGUMENT_64 = 27;

    private final RdbInput input;

    /** The output, or null in the pass that only measures it. */
    private final byte @Nullable [] text;

    private int length;

    private CborDecoder(RdbInput input, byte @Nullable [] text) {
        this.input = input;
        this.text = text;
    }

    /** Converts all the input. A first pass measures the text, so that the guard can refuse it. */
    static byte[] toJson(RdbInput input) {
        byte[] text = input.allocate(new CborDecoder(input.fork(), null).run());
        new CborDecoder(input, text).run();
        return text;
    }

    /** Formats a double so that it stays a fraction in JSON, such as {@code 3.0}. */
    static String fraction(double value) {
        require(Double.isFinite(value), "a JSON number is not finite");
        String plain = Double.toString(value);
        String digits = plain.contains("E") ? Numbers.formatDouble(value) : plain;
        return digits.contains(".") || digits.contains("e") ? digits : digits + ".0";
    }

    private int run() {
        value(0);
        require(input.remaining() == 0, "data follows a JSON document");
        return length;
    }

    private void value(int depth) {
        int initial = input.next();
        long argument = argument(initial);
        switch (initial >>> 5) {
            case UNSIGNED -> write(Long.toUnsignedString(argument));
            case NEGATIVE ->
                    write(new BigInteger(Long.toUnsignedString(argument)).not().toString());
            case STRING -> string(input.slice(argument));
            case ARRAY -> container("[]", argument, depth, () -> value(depth + 1));
            case MAP -> container("{}", argument, depth, () -> member(depth + 1));
            case TAG -> typedArray(TypedArray.ofTag(argument), depth);
            default -> write(simple(initial, argument));
        }
    }

    private long argument(int initial) {
        int bits = initial & 0x1f;
        require(bits <= ARGUMENT_64, "a JSON document has a CBOR item without a length");
        return bits < ARGUMENT_8 ? bits : input.bigEndian(1 << (bits - ARGUMENT_8));
    }

    /** Returns a literal or a float. A single float is a double that was narrowed without loss. */
    private static String simple(int initial, long bits) {
        return switch (initial) {
            case FALSE -> "false";
            case TRUE -> "true";
            case NULL -> "null";
            case FLOAT_16 -> fraction(Float.float16ToFloat((short) bits));
            case FLOAT_32 -> fraction(Float.intBitsToFloat((int) bits));
            case FLOAT_64 -> fraction(Double.longBitsToDouble(bits));
            default -> throw new RdbException("a JSON document has a CBOR item that JSON lacks");
        };
    }

    private void member(int depth) {
        string(content(STRING));
        write(':');
        value(depth);
    }

    private void typedArray(TypedArray type, int depth) {
        RdbInput numbers = content(BYTES);
        require(numbers.remaining() % type.elementBytes == 0, "a typed array is truncated");
        container(
                "[]",
                numbers.remaining() / type.elementBytes,
                depth,
                () -> write(type.next(numbers)));
    }

    /** Reads a string of the given major type, and returns a cursor over its content. */
    private RdbInput content(int majorType) {
        int initial = input.next();
        require(initial >>> 5 == majorType, "a JSON document has a CBOR item of the wrong type");
        return input.slice(argument(initial));
    }

    private void container(String brackets, long count, int depth, Runnable child) {
        require(depth < DEPTH_MAX, "a JSON document is nested too deeply");
        require(count >= 0, "a JSON document has too many values");
        write(brackets.charAt(0));
        for (long i = 0; i < count; i++) {
            if (i > 0) {
                write(',');
            }
            child.run();
        }
        write(brackets.charAt(1));
    }

    private void string(RdbInput content) {
        write('"');
        while (content.remaining() > 0) {
            int next = content.next();
            if (next < ' ') {
                write("\\u00" + HexFormat.of().toHexDigits((byte) next));
            } else if (next == '"' || next == '\\') {
                write('\\');
                write(next);
            } else {
                write(next);
            }
        }
        write('"');
    }

    private void write(String ascii) {
        for (int i = 0; i < ascii.length(); i++) {
            write(ascii.charAt(i));
        }
    }

    private void write(int next) {
        if (text != null) {
            text[length] = (byte) next;
        } else if (length % RdbElements.PART_BYTES == 0) {
            input.hold(length); // ends the pass as soon as the text is too large
        }
        length++;
    }
}
