package dev.logkv.server.type.string;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.Text;

/** An integer at any bit offset of a string, with its most significant bit first. */
record Bitfield(boolean signed, int bits, long offset) {
    private static final String INVALID_TYPE =
            "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.";

    /**
     * Parses a type such as {@code u8}, and an offset in bits or, after {@code #}, in multiples of
     * the field's width.
     */
    static Bitfield parse(byte[] type, byte[] position) {
        boolean signed = startsWith(type, 'i');
        long bits =
                signed || startsWith(type, 'u')
                        ? Numbers.parseInteger(rest(type), INVALID_TYPE)
                        : 0;
        if (bits < 1 || bits > (signed ? Long.SIZE : Long.SIZE - 1)) {
            throw new CommandException(INVALID_TYPE);
        }
        boolean inFields = startsWith(position, '#');
        long unitBits = inFields ? bits : 1;
        long units =
                Numbers.parseInteger(
                        inFields ? rest(position) : position, BitCommands.INVALID_OFFSET);
        if (units < 0 || units > BitCommands.OFFSET_MAX / unitBits) {
            throw new CommandException(BitCommands.INVALID_OFFSET);
        }
        return new Bitfield(signed, (int) bits, units * unitBits);
    }

    /** Returns the length of the shortest string that contains the field. */
    long endBytes() {
        return Math.ceilDiv(offset + bits, Byte.SIZE);
    }

    long min() {
        return signed ? -1L << (bits - 1) : 0;
    }

    long max() {
        return signed ? ~min() : ~(-1L << bits);
    }

    /** Truncates a number to the field's width, and sign-extends it if the field is signed. */
    long wrap(long number) {
        int unused = Long.SIZE - bits;
        return signed ? number << unused >> unused : number & max();
    }

    /** Returns whether the exact sum of two numbers fits in the field. */
    boolean holdsSum(long first, long second) {
        long sum = first + second;
        return (sum < first) == (second < 0) && wrap(sum) == sum;
    }

    private static boolean startsWith(byte[] argument, char first) {
        return argument.length > 0 && argument[0] == first;
    }

    private static byte[] rest(byte[] argument) {
        return Text.bytes(Text.excerpt(argument).substring(1));
    }
}
