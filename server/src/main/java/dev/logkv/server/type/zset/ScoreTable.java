package dev.logkv.server.type.zset;

import dev.logkv.server.keyspace.Item;

/**
 * What an index that is built on a sorted set needs of it. The caller saves the key after a change.
 */
public final class ScoreTable {
    /** Receives members in the order of their scores. */
    @FunctionalInterface
    public interface Visitor {
        /** Returns whether to continue. */
        boolean visit(byte[] member, double score);
    }

    private final SortedSetValue set;

    /** Wraps a key that is a sorted set or absent. */
    public ScoreTable(Item item) {
        set = new SortedSetValue(item);
    }

    public long size() {
        return set.size();
    }

    /** Returns a member's score, or NaN if it is absent. */
    public double score(byte[] member) {
        return set.score(member);
    }

    /** Adds a member that is absent. */
    public void add(byte[] member, double score) {
        set.add(member, score);
    }

    /** Changes the score of a member from the one that it has. */
    public void move(byte[] member, double oldScore, double newScore) {
        set.move(member, oldScore, newScore);
    }

    /**
     * Visits the members in a half-open range of scores. Returns false if the visitor has stopped.
     */
    public boolean scan(double from, double to, Visitor visitor) {
        Selection range =
                Selection.between(Bound.ofScore(from, false), Bound.ofScore(to, true), false);
        try (ScoreCursor cursor = set.open(range)) {
            Scored entry = cursor.next();
            while (entry != null && visitor.visit(entry.member(), entry.score())) {
                entry = cursor.next();
            }
            return entry == null;
        }
    }
}
