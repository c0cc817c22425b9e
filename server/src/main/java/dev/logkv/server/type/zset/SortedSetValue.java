package dev.logkv.server.type.zset;

import dev.logkv.Range;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Names;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.rank.KeyRanks;
import dev.logkv.server.spi.Write;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.type.member.InlineMembers;
import dev.logkv.server.type.member.MemberTable;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * A sorted set: a member table whose values are scores. A small set is kept in order inline in its
 * key's entry, and a large set has a {@link ScoreIndex}. A score of -0 is stored as 0.
 */
public final class SortedSetValue extends MemberTable {

    /** Receives members in the order of their scores. */
    @FunctionalInterface
    public interface Visitor {
        /** Returns whether to continue. */
        boolean visit(byte[] member, double score);
    }

    /**
     * The most index keys that {@link #removeAll} collects while it visits a large set. Removing
     * more members takes a second pass.
     */
    private static final int REMEMBERED_KEYS_MAX = 64;

    /**
     * The key prefix of the elements in which earlier releases stored a rank tree; see {@link
     * #countKey}. Part of the disk format: never renumber.
     */
    private static final byte STORED_TREE = 3;

    /** Wraps a key that is a sorted set or absent. */
    public SortedSetValue(Item item) {
        super(item, Type.ZSET);
    }

    /** Returns the score of an entry of a sorted set. */
    public static double scoreOf(Entry entry) {
        return decode(entry.value());
    }

    /** Returns a member's score, or NaN if it is absent. */
    public double score(byte[] member) {
        byte[] value = value(member);
        return value == null ? Double.NaN : decode(value);
    }

    /** Adds a member that is absent. */
    public void add(byte[] member, double score) {
        insert(member, encode(score));
    }

    /** Sets the score of a member, given its current {@link #score}. */
    public void put(byte[] member, double oldScore, double newScore) {
        if (Double.isNaN(oldScore)) {
            add(member, newScore);
        } else if (item.isInline()) {
            remove(member);
            add(member, newScore);
        } else {
            byte[] name = Names.stored(member);
            byte[] from = ScoreIndex.key(oldScore, name);
            byte[] to = ScoreIndex.key(newScore, name);
            members().put(name, encode(newScore));
            item.scores().delete(from);
            item.scores().put(to, Bytes.EMPTY);
            countKey(to, 1);
            countKey(from, -1);
        }
    }

    /** Returns the rank of an existing member, in ascending order. */
    long rank(Scored entry) {
        Bound bound = Bound.at(entry, true);
        return item.isInline() ? count(Bound.LOWEST, bound) : new Ranks(this).countTo(bound, true);
    }

    /** Returns the number of members between two bounds. */
    long count(Bound min, Bound max) {
        if (min.equals(Bound.LOWEST) && max.equals(Bound.HIGHEST)) {
            return size();
        }
        // With an open end, the rank tree needs only one seek.
        if (!item.isInline()
                && item.ranks().hasTree()
                && !Double.isNaN(min.score())
                && !Double.isNaN(max.score())
                && (min.equals(Bound.LOWEST) || max.equals(Bound.HIGHEST))) {
            return new Ranks(this).count(min, max);
        }
        long stepsMax = stepsMax();
        long count = walk(Selection.between(min, max, false).slice(0, stepsMax + 1), _ -> {});
        return count <= stepsMax ? count : new Ranks(this).count(min, max);
    }

    /** Visits the members of a selection in its order, and returns their number. */
    long forEach(Selection selection, Consumer<Scored> visitor) {
        boolean seeks =
                !item.isInline()
                        && selection.offset() > KeyRanks.STEPS_MAX
                        && selection.limit() > 0;
        return walk(seeks ? new Ranks(this).seek(selection) : selection, visitor);
    }

    /**
     * Visits a selection like {@link #forEach}, but skips the offset by scanning, without the rank
     * tree.
     */
    long walk(Selection selection, Consumer<Scored> visitor) {
        long count = 0;
        try (ScoreCursor cursor = open(selection)) {
            for (Scored entry = cursor.next(); entry != null; entry = cursor.next()) {
                visitor.accept(entry);
                count++;
            }
        }
        return count;
    }

    /**
     * Visits up to {@code count} members, starting at rank {@code from}. If reversed, ranks count
     * from the highest score.
     */
    public void forEachMember(long from, long count, boolean reversed, Consumer<byte[]> visitor) {
        forEach(
                Selection.all(reversed).slice(from, count),
                scored -> visitor.accept(scored.member()));
    }

    /**
     * Visits the members in a half-open range of scores. Returns false if the visitor has stopped.
     */
    public boolean forEachBetween(double from, double to, Visitor visitor) {
        Selection range =
                Selection.between(Bound.ofScore(from, false), Bound.ofScore(to, true), false);
        try (ScoreCursor cursor = open(range)) {
            Scored entry = cursor.next();
            while (entry != null && visitor.visit(entry.member(), entry.score())) {
                entry = cursor.next();
            }
            return entry == null;
        }
    }

    /** Visits and removes the members of a selection, and returns their number. */
    long removeAll(Selection selection, Consumer<Scored> visitor) {
        if (item.isInline()) {
            var members = new ArrayList<byte[]>();
            forEach(selection, visitor.andThen(entry -> members.add(entry.member())));
            members.forEach(this::remove);
            return members.size();
        }
        var keys = new ArrayList<byte[]>();
        Scored[] firstAndLast = new Scored[2];
        long[] removalBytes = {0};
        long count =
                forEach(
                        selection,
                        entry -> {
                            visitor.accept(entry);
                            firstAndLast[keys.isEmpty() ? 0 : 1] = entry;
                            removalBytes[0] += writtenBytes(entry, false);
                            if (keys.size() < REMEMBERED_KEYS_MAX) {
                                keys.add(indexKey(entry));
                            }
                        });
        if (count == keys.size()) {
            // deleteFirst needs consecutive index keys. They are consecutive unless the last key
            // may be in a tie: long names that the index stores out of order (see ScoreIndex).
            if (count > 0 && selection.startsAtEnd() && !ScoreIndex.mayTie(keys.getLast())) {
                item.scores().deleteFirst(selection.reversed(), keys);
            } else {
                keys.forEach(key -> item.scores().delete(key));
            }
            keys.forEach(this::removeUnindexed);
            return count;
        }
        Scored lowest = firstAndLast[selection.reversed() ? 1 : 0];
        Scored highest = firstAndLast[selection.reversed() ? 0 : 1];
        List<Selection> rest =
                List.of(
                        Selection.from(Bound.at(lowest, true), true),
                        Selection.from(Bound.at(highest, true), false));
        // Rebuild the set from the remaining members if that writes less than the removal. The
        // counts are compared first, so that a small removal need not read the remaining members.
        if (2 * (size() - count) < count && copyFits(rest, removalBytes[0])) {
            rebuildFrom(rest);
        } else {
            item.keyspace().overlay().expectWrites(removalBytes[0]);
            removeBetween(lowest, highest);
        }
        return count;
    }

    @Override
    protected int inlineOffset(byte[] member, byte[] value) {
        var added = new Scored(member, decode(value));
        InlineMembers inline = inline();
        while (inline.next()) {
            if (Scored.ORDER.compare(current(inline), added) > 0) {
                break;
            }
        }
        return inline.offset();
    }

    @Override
    protected void link(byte[] name, byte[] value) {
        members().put(name, value);
        byte[] key = ScoreIndex.key(decode(value), name);
        item.scores().put(key, Bytes.EMPTY);
        countKey(key, 1);
    }

    @Override
    protected boolean unlink(byte[] name) {
        byte[] value = members().get(name);
        if (value != null) {
            byte[] key = ScoreIndex.key(decode(value), name);
            item.scores().delete(key);
            countKey(key, -1);
        }
        return value != null;
    }

    /** Removes the member that an index key refers to. The caller deletes the index key itself. */
    private void removeUnindexed(byte[] key) {
        countKey(key, -1);
        removeUnlinked(ScoreIndex.nameOf(key));
    }

    /**
     * Counts a key that has entered the score index (1), or has left it (-1). The first change
     * deletes any rank tree that an earlier release has stored, because after a downgrade, that
     * release would use the outdated counts.
     */
    private void countKey(byte[] key, int change) {
        if (item.body().length > 0) {
            item.elements().deleteLargeRange(Range.prefix(new byte[] {STORED_TREE}));
            item.setBody(Bytes.EMPTY);
        }
        item.countScore(key, change);
    }

    private long stepsMax() {
        return item.isInline() ? size() : item.ranks().stepsMax();
    }

    /** Estimates the bytes that it takes to copy a member, or to remove it as part of a range. */
    private static long writtenBytes(Scored entry, boolean copied) {
        int length = entry.member().length;
        long entryBytes = (long) Write.OVERHEAD_BYTES + Math.min(length, Names.SHORTENED_BYTES);
        if (Names.isLong(length)) {
            return 3 * entryBytes + (copied ? length : 0);
        }
        return copied ? 2 * entryBytes : entryBytes;
    }

    /** Returns whether copying the selected members would write at most {@code bytesMax} bytes. */
    private boolean copyFits(List<Selection> parts, long bytesMax) {
        long bytes = 0;
        for (Selection part : parts) {
            try (ScoreCursor cursor = open(part)) {
                for (Scored entry = cursor.next(); entry != null; entry = cursor.next()) {
                    bytes += writtenBytes(entry, true);
                    if (bytes > bytesMax) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    private void rebuildFrom(List<Selection> parts) {
        var rest = new SortedSetValue(item.draft());
        for (Selection part : parts) {
            forEach(part, entry -> rest.add(entry.member(), entry.score()));
        }
        long deadline = item.deadline();
        item.reset(Type.ZSET);
        if (rest.size() > 0) {
            item.install(rest.item);
            item.setDeadline(deadline);
        }
    }

    /**
     * Deletes the members between two entries, inclusive, one by one, and their index keys as one
     * range. An index key that {@linkplain ScoreIndex#mayTie may be out of order} cannot bound that
     * range, and is deleted separately.
     */
    private void removeBetween(Scored lowest, Scored highest) {
        byte[][] range = new byte[2][];
        forEach(
                Selection.between(Bound.at(lowest, false), Bound.at(highest, false), false),
                entry -> {
                    byte[] key = indexKey(entry);
                    removeUnindexed(key);
                    if (ScoreIndex.mayTie(key)) {
                        item.scores().delete(key);
                    } else {
                        range[0] = range[0] == null ? key : range[0];
                        range[1] = key;
                    }
                });
        if (range[0] != null) {
            item.scores().deleteRange(Range.of(range[0], ScoreIndex.successor(range[1])));
        }
    }

    private ScoreCursor open(Selection selection) {
        return new ScoreCursor(
                item.isInline() ? inlineSource(selection.reversed()) : indexSource(selection),
                selection);
    }

    private ScoreCursor.Source inlineSource(boolean reversed) {
        InlineMembers inline = inline();
        if (!reversed) {
            return () -> inline.next() ? current(inline) : null;
        }
        var entries = new ArrayDeque<Scored>();
        while (inline.next()) {
            entries.add(current(inline));
        }
        return entries::pollLast;
    }

    /**
     * Opens the score index for a selection. A lexicographic start bound has no score, so it gets
     * the score of the first member in the selection's direction.
     */
    private ScoreCursor.Source indexSource(Selection selection) {
        boolean reversed = selection.reversed();
        Bound start = selection.start();
        if (Double.isNaN(start.score())) {
            start = new Bound(first(Selection.all(reversed)).score(), start.member(), false);
        }
        Bound end = selection.end();
        if (Double.isNaN(end.score())) {
            end = Selection.all(reversed).end();
        }
        return new ScoreIndex(item, reversed ? end : start, reversed ? start : end, reversed);
    }

    Scored first(Selection selection) {
        try (ScoreCursor cursor = open(selection)) {
            return Objects.requireNonNull(cursor.next(), "the score index lacks a member");
        }
    }

    private static byte[] indexKey(Scored entry) {
        return ScoreIndex.key(entry.score(), Names.stored(entry.member()));
    }

    private static Scored current(InlineMembers inline) {
        return new Scored(inline.member(), decode(inline.value()));
    }

    private static byte[] encode(double score) {
        return Bytes.ofLong(Double.doubleToLongBits(score + 0.0));
    }

    public static double decode(byte[] value) {
        return ByteBuffer.wrap(value).getDouble();
    }
}
