package dev.logkv.server.rdb;

import static dev.logkv.server.rdb.RdbException.require;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An RDB string, list, set, sorted set or hash in any encoding, read as a sequence of elements.
 * Members are not checked for duplicates.
 */
public final class RdbElements implements RdbValue {
    /** The size of the parts in which {@link #forEach} delivers a string. */
    public static final int PART_BYTES = 64 << 10;

    /** The latest deadline that Redis allows for a field. */
    static final long FIELD_DEADLINE_MAX = (1L << 48) - 1;

    private static final byte[] NONE = {};

    /** The type of the value. */
    public enum Shape {
        STRING,
        LIST,
        SET,
        ZSET,
        HASH
    }

    /**
     * One element. Components that do not apply to the value's type are empty.
     *
     * @param member a part of a string, an element of a list, a member or a field
     * @param deadline a hash field's expiry time in epoch milliseconds, or {@link
     *     RdbValue#NO_DEADLINE}
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Element(byte[] member, byte[] value, double score, long deadline) {}

    private final RdbInput start;
    private final int code;
    private final Shape shape;
    private long size;
    private long bytes;
    private boolean hasDeadlines;

    /** Validates the next value of the input, and advances past it. */
    RdbElements(RdbInput input, int code) {
        this.code = code;
        start = input.fork();
        shape = decode(input, this::count);
    }

    public Shape shape() {
        return shape;
    }

    /** Returns the length of a string, or the number of elements. */
    public long size() {
        return shape == Shape.STRING ? bytes : size;
    }

    /** Returns the total length of the members and values. */
    public long bytes() {
        return bytes;
    }

    /** Returns whether the value is an empty collection, which cannot be stored under a key. */
    public boolean isVoid() {
        return size == 0;
    }

    /** Returns whether it is a hash in which a field has a deadline. */
    public boolean hasDeadlines() {
        return hasDeadlines;
    }

    /** Decodes the elements in their stored order. */
    public void forEach(Consumer<Element> visitor) {
        decode(start.fork(), visitor);
    }

    private void count(Element element) {
        size++;
        bytes += (long) element.member().length + element.value().length;
        hasDeadlines |= element.deadline() != NO_DEADLINE;
    }

    private Shape decode(RdbInput in, Consumer<Element> out) {
        switch (code) {
            case Codes.STRING -> in.string(PART_BYTES, part -> out.accept(plain(part)));
            case Codes.LIST, Codes.SET -> counted(in, out, () -> plain(in.string()));
            case Codes.LIST_ZIPLIST, Codes.SET_LISTPACK ->
                    packed(in, out, pack -> plain(pack.next()));
            case Codes.LIST_ZIPLISTS, Codes.LIST_LISTPACKS -> listNodes(in, out);
            case Codes.SET_INTSET -> integers(in.nested(), out);
            case Codes.ZSET_TEXT -> counted(in, out, () -> scored(in.string(), textScore(in)));
            case Codes.ZSET ->
                    counted(
                            in,
                            out,
                            () ->
                                    scored(
                                            in.string(),
                                            Double.longBitsToDouble(in.signed(Long.BYTES))));
            case Codes.ZSET_ZIPLIST, Codes.ZSET_LISTPACK ->
                    packed(in, out, pack -> scored(pack.next(), score(pack.next())));
            default -> {
                decodeHash(in, out);
                return Shape.HASH;
            }
        }
        return switch (code) {
            case Codes.STRING -> Shape.STRING;
            case Codes.SET, Codes.SET_INTSET, Codes.SET_LISTPACK -> Shape.SET;
            case Codes.ZSET, Codes.ZSET_TEXT, Codes.ZSET_ZIPLIST, Codes.ZSET_LISTPACK -> Shape.ZSET;
            default -> Shape.LIST;
        };
    }

    private void decodeHash(RdbInput in, Consumer<Element> out) {
        switch (code) {
            case Codes.HASH -> counted(in, out, () -> field(in.string(), in.string(), NO_DEADLINE));
            case Codes.HASH_ZIPLIST, Codes.HASH_LISTPACK ->
                    packed(in, out, pack -> field(pack.next(), pack.next(), NO_DEADLINE));
            case Codes.VALKEY_HASH_DEADLINES ->
                    counted(in, out, () -> field(in.string(), in.string(), in.signed(Long.BYTES)));
            case Codes.HASH_DEADLINES -> {
                long base = in.signed(Long.BYTES) - 1;
                counted(
                        in,
                        out,
                        () -> {
                            long deadline = deadline(base, in.length());
                            return field(in.string(), in.string(), deadline);
                        });
            }
            case Codes.HASH_LISTPACK_DEADLINES -> {
                in.skip(Long.BYTES); // the earliest deadline
                packed(
                        in,
                        out,
                        pack -> field(pack.next(), pack.next(), deadline(0, pack.nextInteger())));
            }
            default -> throw ValueReader.unknown(code);
        }
    }

    private static void counted(RdbInput in, Consumer<Element> out, Supplier<Element> next) {
        for (long left = in.count(); left > 0; left--) {
            out.accept(next.get());
        }
    }

    private void packed(RdbInput in, Consumer<Element> out, Function<PackedReader, Element> next) {
        for (var pack = new PackedReader(in, code <= Codes.LIST_ZIPLISTS); pack.hasNext(); ) {
            out.accept(next.apply(pack));
        }
    }

    /**
     * Decodes the nodes of a list. Each is either one large element (tag 1), or a listpack or
     * ziplist (tag 2).
     */
    private void listNodes(RdbInput in, Consumer<Element> out) {
        for (long left = in.count(); left > 0; left--) {
            switch (code == Codes.LIST_ZIPLISTS ? 2 : in.next()) {
                case 1 -> out.accept(plain(in.string()));
                case 2 -> packed(in, out, pack -> plain(pack.next()));
                default -> throw new RdbException("a list's node has an unknown form");
            }
        }
    }

    private static void integers(RdbInput set, Consumer<Element> out) {
        long width = set.unsigned(Integer.BYTES);
        long count = set.unsigned(Integer.BYTES);
        require(
                (width == 2 || width == 4 || width == 8) && count * width == set.remaining(),
                "a set of integers is malformed");
        while (set.remaining() > 0) {
            out.accept(plain(Numbers.digits(set.signed((int) width))));
        }
    }

    private static double textScore(RdbInput in) {
        int length = in.next();
        return switch (length) {
            case 253 -> Double.NaN;
            case 254 -> Double.POSITIVE_INFINITY;
            case 255 -> Double.NEGATIVE_INFINITY;
            default -> score(in.bytes(length));
        };
    }

    private static double score(byte[] text) {
        try {
            return Numbers.parseDouble(text, Numbers.NOT_A_FLOAT);
        } catch (CommandException _) {
            return Double.NaN;
        }
    }

    private static long deadline(long base, long stored) {
        if (stored == 0) {
            return NO_DEADLINE;
        }
        require(
                base + stored >= 0 && base + stored <= FIELD_DEADLINE_MAX,
                "a field's deadline is out of range");
        return base + stored;
    }

    private static Element plain(byte[] member) {
        return new Element(member, NONE, 0, NO_DEADLINE);
    }

    private static Element scored(byte[] member, double score) {
        require(!Double.isNaN(score), "a score is not a number");
        return new Element(member, NONE, score, NO_DEADLINE);
    }

    private static Element field(byte[] name, byte[] value, long deadline) {
        require(deadline >= NO_DEADLINE, "a field's deadline is negative");
        return new Element(name, value, 0, deadline);
    }
}
