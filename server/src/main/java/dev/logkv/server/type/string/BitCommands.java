package dev.logkv.server.type.string;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.READ_WRITE;
import static dev.logkv.server.type.string.BitBuffer.mask;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.type.Span;
import java.util.Arrays;

/** The commands on the bits of a string. Bit 0 is the most significant bit of the first byte. */
final class BitCommands {
    static final String INVALID_OFFSET = "ERR bit offset is not an integer or out of range";
    static final long OFFSET_MAX = (long) StringValue.BYTES_MAX * Byte.SIZE - 1;

    /** The bytes whose bits one iteration counts. */
    private static final int STRIDE = 4 * Long.BYTES;

    // Pages without and with all bits. They must not be changed.
    static final byte[] ZEROS = new byte[StringValue.PAGE_BYTES];
    static final byte[] ONES = Text.bytes("\377".repeat(StringValue.PAGE_BYTES));

    private BitCommands() {}

    static void declare(CommandTable table) {
        Rows group = table.group(Group.BITMAP);
        group.grow("setbit", 4, "key offset value")
                .key(READ_WRITE)
                .ordinary()
                .runs(BitCommands::setbit);
        group.read("getbit", 3, "key offset").key(READ).ordinary(FAST).runs(BitCommands::getbit);
        group.read("bitcount", -2, "key [start end [BYTE | BIT]]")
                .key(READ)
                .ordinary()
                .runs(BitCommands::bitcount);
        group.read("bitpos", -3, "key bit [start [end [BYTE | BIT]]]")
                .key(READ)
                .ordinary()
                .runs(BitCommands::bitpos);
        BitopCommand.declare(group);
        BitfieldCommands.declare(group);
    }

    private static void setbit(Call call) {
        long offset = offset(call);
        boolean on = call.integer(3, 0, 1, "ERR bit is not an integer or out of range") == 1;
        Item item = call.item(1, Type.STRING);
        var value = new StringValue(item);
        byte[] target = value.read((int) (offset / Byte.SIZE), 1);
        boolean wasOn = (target[0] & mask(offset)) != 0;
        if (on != wasOn || offset / Byte.SIZE >= value.length()) {
            target[0] = (byte) (on ? target[0] | mask(offset) : target[0] & ~mask(offset));
            value.write(offset / Byte.SIZE, target);
            item.save("setbit");
        }
        call.reply().integer(wasOn);
    }

    private static void getbit(Call call) {
        long offset = offset(call);
        byte[] source =
                new StringValue(call.item(1, Type.STRING)).read((int) (offset / Byte.SIZE), 1);
        call.reply().integer((source[0] & mask(offset)) != 0);
    }

    private static void bitcount(Call call) {
        Item item = call.item(1, Type.STRING);
        call.reply()
                .integer(item.exists() ? count(new StringValue(item), bits(call, item.size())) : 0);
    }

    private static Span bits(Call call, long length) {
        if (call.count() == 2) {
            return new Span(0, length * Byte.SIZE);
        }
        if (call.count() == 3 || call.count() > 5) {
            throw CommandException.syntax();
        }
        long start = call.integer(2);
        long end = call.integer(3);
        if (start < 0 && end < 0 && start > end) {
            return new Span(0, 0);
        }
        return bits(start, end, unitBits(call, 4), length);
    }

    /**
     * Converts inclusive start and end indexes to a range of bits.
     *
     * @param unitBits 8 for byte indexes, or 1 for bit indexes
     * @param length the string's length in bytes
     */
    private static Span bits(long start, long end, int unitBits, long length) {
        long size = length * Byte.SIZE / unitBits;
        Span units = Span.of(start, end < -size ? 0 : end, size);
        return new Span(units.from() * unitBits, units.count() * unitBits);
    }

    private static int unitBits(Call call, int index) {
        return switch (index < call.count() ? call.keyword(index) : "BYTE") {
            case "BYTE" -> Byte.SIZE;
            case "BIT" -> 1;
            default -> throw CommandException.syntax();
        };
    }

    private static long count(StringValue value, Span bits) {
        int first = (int) (bits.from() / Byte.SIZE);
        int end = bits.count() == 0 ? first : (int) Math.ceilDiv(bits.to(), Byte.SIZE);
        byte[] part =
                new byte
                        [Math.ceilDiv(Math.min(end - first, StringValue.PAGE_BYTES), STRIDE)
                                * STRIDE];
        long count = 0;
        for (int from = first, length; from < end; from += length) {
            length = Math.min(end - from, StringValue.PAGE_BYTES - from % StringValue.PAGE_BYTES);
            value.read(from, length, part, 0);
            Arrays.fill(part, length, part.length, (byte) 0);
            if (from == first) {
                part[0] &= (byte) (0xff >>> (bits.from() % Byte.SIZE));
            }
            if (from + length == end) {
                part[length - 1] &= (byte) (0xff << Math.floorMod(-bits.to(), Byte.SIZE));
            }
            count += count(part);
        }
        return count;
    }

    private static int count(byte[] part) {
        int count = 0;
        for (int i = 0; i < part.length; i += STRIDE) {
            count +=
                    Long.bitCount(Longs.get(part, i))
                            + Long.bitCount(Longs.get(part, i + 8))
                            + Long.bitCount(Longs.get(part, i + 16))
                            + Long.bitCount(Longs.get(part, i + 24));
        }
        return count;
    }

    private static void bitpos(Call call) {
        long bit = call.integer(2);
        if (bit != 0 && bit != 1) {
            throw new CommandException("ERR The bit argument must be 1 or 0.");
        }
        Item item = call.item(1, Type.STRING);
        if (!item.exists()) {
            call.reply().integer(bit == 1 ? -1 : 0);
            return;
        }
        if (call.count() > 6) {
            throw CommandException.syntax();
        }
        long start = call.count() > 3 ? call.integer(3) : 0;
        int unitBits = unitBits(call, 5);
        boolean hasEnd = call.count() > 4;
        Span bits = bits(start, hasEnd ? call.integer(4) : -1, unitBits, item.size());
        long position = find(new StringValue(item), bits, bit == 1);
        // A range without an end includes the zeros after the string.
        boolean isPadded = bit == 0 && !hasEnd && bits.count() > 0;
        call.reply().integer(position < bits.to() || isPadded ? position : -1);
    }

    /**
     * Returns the position of the first bit in a range that equals {@code on}, or the range's end
     * if there is none.
     */
    private static long find(StringValue value, Span bits, boolean on) {
        long pageBits = (long) StringValue.PAGE_BYTES * Byte.SIZE;
        byte[] page = new byte[Math.min(value.length(), StringValue.PAGE_BYTES)];
        byte[] others = on ? ZEROS : ONES;
        for (long from = bits.from(); from < bits.to(); from += pageBits - from % pageBits) {
            int first = (int) (from / Byte.SIZE);
            int length =
                    (int)
                            Math.min(
                                    Math.ceilDiv(bits.to(), Byte.SIZE) - first,
                                    StringValue.PAGE_BYTES - first % StringValue.PAGE_BYTES);
            value.read(first, length, page, 0);
            int considered = 0xff >>> (from % Byte.SIZE);
            page[0] = (byte) (on ? page[0] & considered : page[0] | ~considered);
            int found = Arrays.mismatch(page, 0, length, others, 0, length);
            if (found >= 0) {
                int inByte = Integer.numberOfLeadingZeros((page[found] ^ others[0]) << 24);
                return Math.min((long) (first + found) * Byte.SIZE + inByte, bits.to());
            }
        }
        return bits.to();
    }

    private static long offset(Call call) {
        return call.integer(2, 0, OFFSET_MAX, INVALID_OFFSET);
    }
}
