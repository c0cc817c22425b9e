package dev.logkv.server.type.string;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.READ_WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.type.Span;
import java.util.BitSet;

/** The commands on the bits of a string. Bit 0 is the most significant bit of the first byte. */
final class BitCommands {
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
        String unit =
                call.count() == 4 || (start < 0 && end < 0 && start > end)
                        ? "BYTE"
                        : call.keyword(4);
        if (unit.equals("BIT")) {
            return Span.ofString(start, end, length * Byte.SIZE);
        }
        if (!unit.equals("BYTE")) {
            throw CommandException.syntax();
        }
        Span bytes = Span.ofString(start, end, length);
        return new Span(bytes.from() * Byte.SIZE, bytes.count() * Byte.SIZE);
    }

    private static long count(StringValue value, Span bits) {
        int first = (int) (bits.from() / Byte.SIZE);
        int end = bits.count() == 0 ? first : (int) Math.ceilDiv(bits.to(), Byte.SIZE);
        long count = 0;
        for (int from = first; from < end; from += StringValue.PAGE_BYTES) {
            byte[] part = value.read(from, Math.min(end - from, StringValue.PAGE_BYTES));
            if (from == first) {
                part[0] &= (byte) (0xff >>> (bits.from() % Byte.SIZE));
            }
            if (from + part.length == end) {
                part[part.length - 1] &= (byte) (0xff << Math.floorMod(-bits.to(), Byte.SIZE));
            }
            count += BitSet.valueOf(part).cardinality();
        }
        return count;
    }

    private static long offset(Call call) {
        return call.integer(
                2,
                0,
                (long) StringValue.BYTES_MAX * Byte.SIZE - 1,
                "ERR bit offset is not an integer or out of range");
    }

    private static int mask(long offset) {
        return 0x80 >>> (offset % Byte.SIZE);
    }
}
