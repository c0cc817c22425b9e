package dev.logkv.tests.transaction;

import dev.logkv.tests.support.CursorMove;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A reference model of optimistic transactions, with integer keys and values. It predicts each read
 * and each commit outcome.
 *
 * <p>A transaction with writes conflicts if a value that it read has expired, or if a key or range
 * that it read from the store was changed after it began. The prediction is exact except in one
 * case: if an absent key was put and then removed again, either outcome is allowed.
 */
final class TransactionModel {

    private static final long NEVER = Long.MAX_VALUE;

    /** A stored value and its expiry time. */
    private record Value(int value, long expiryMillis) {}

    /** A range of keys that was changed or read; {@code to} is exclusive. */
    private record Places(int from, int to) {

        static Places of(Write write) {
            return switch (write) {
                case Write.Put put -> new Places(put.key(), put.key() + 1);
                case Write.Delete delete -> new Places(delete.key(), delete.key() + 1);
                case Write.DeleteRange(int from, int to) -> new Places(from, to);
            };
        }

        void addTo(BitSet keys) {
            keys.set(from, Math.max(from, to));
        }
    }

    private final NavigableMap<Integer, Value> entries = new TreeMap<>();
    private final List<Places> changes = new ArrayList<>();

    /** The expected outcome of a commit. */
    enum Outcome {
        COMMITS,
        CONFLICTS,
        EITHER
    }

    /** One write. */
    sealed interface Write {

        record Put(int key, int value, long expiryMillis) implements Write {}

        record Delete(int key) implements Write {}

        record DeleteRange(int from, int to) implements Write {}
    }

    void apply(Write write) {
        apply(entries, write);
        changes.add(Places.of(write));
    }

    private static void apply(NavigableMap<Integer, Value> entries, Write write) {
        switch (write) {
            case Write.Put(int key, int value, long expiry) ->
                    entries.put(key, new Value(value, expiry));
            case Write.Delete delete -> entries.remove(delete.key());
            case Write.DeleteRange(int from, int to) -> {
                if (from < to) {
                    entries.subMap(from, to).clear();
                }
            }
        }
    }

    /** Returns the live entries. */
    NavigableMap<Integer, Integer> live(long nowMillis) {
        NavigableMap<Integer, Integer> live = new TreeMap<>();
        entries.forEach((key, value) -> {
            if (value.expiryMillis() > nowMillis) {
                live.put(key, value.value());
            }
        });
        return live;
    }

    Open begin(long nowMillis) {
        return new Open(live(nowMillis).keySet(), nowMillis);
    }

    /** An open transaction. */
    final class Open {

        private final int begun = changes.size();
        private final Set<Integer> before;
        private final long beganMillis;
        private final NavigableMap<Integer, Value> seen = new TreeMap<>(entries);

        /** The keys that this transaction has written or deleted. */
        private final BitSet own = new BitSet();

        private final BitSet asked = new BitSet();
        private final List<Write> writes = new ArrayList<>();
        private @Nullable Write following;
        private long expiryMillis = NEVER;

        private Open(Set<Integer> before, long beganMillis) {
            this.before = before;
            this.beganMillis = beganMillis;
        }

        void write(Write write) {
            apply(seen, write);
            writes.add(write);
            Places.of(write).addTo(own);
        }

        private boolean isOwn(int key) {
            return own.get(key);
        }

        /**
         * Returns whether there are writes and a value that was read has expired, in which case the
         * transaction must conflict.
         */
        boolean isOutdated(long nowMillis) {
            return !writes.isEmpty() && expiryMillis <= nowMillis;
        }

        /** Stored values expire relative to the transaction's start, own writes relative to now. */
        private boolean isLive(int key, Value value, long nowMillis) {
            return value.expiryMillis() > (isOwn(key) ? nowMillis : beganMillis);
        }

        /** Returns a key's value, or null. The read may make the transaction outdated. */
        @Nullable Integer get(int key, long nowMillis) {
            if (!isOwn(key)) {
                asked.set(key);
            }
            Value value = seen.get(key);
            if (value == null || !isLive(key, value, nowMillis)) {
                return null;
            }
            expiryMillis = Math.min(expiryMillis, value.expiryMillis());
            return value.value();
        }

        Scan scan(int from, int to, boolean reversed, long limit, long nowMillis) {
            return new Scan(from, to, reversed, limit, nowMillis);
        }

        /** Returns the expected outcome of a commit at the given time. */
        Outcome outcome(long nowMillis) {
            if (isOutdated(nowMillis)) {
                return Outcome.CONFLICTS;
            }
            BitSet stale = new BitSet();
            changes.subList(begun, changes.size()).forEach(change -> change.addTo(stale));
            stale.and(asked);
            if (writes.isEmpty() || stale.isEmpty()) {
                return Outcome.COMMITS;
            }
            Set<Integer> keys = new HashSet<>(before);
            keys.addAll(live(nowMillis).keySet());
            return keys.stream().anyMatch(stale::get) ? Outcome.CONFLICTS : Outcome.EITHER;
        }

        /** Schedules a plain write to follow this transaction, whether or not it commits. */
        void follow(Write write) {
            following = write;
        }

        /** Ends the transaction, applying its writes if it committed. */
        void end(boolean isCommitted) {
            if (isCommitted) {
                writes.forEach(TransactionModel.this::apply);
            }
            if (following != null) {
                apply(following);
            }
        }

        /** A cursor over the transaction's view at the time the cursor was opened. */
        final class Scan {

            private final boolean reversed;
            private final NavigableMap<Integer, Value> part = new TreeMap<>(seen);
            private final BitSet ownThen = (BitSet) own.clone();
            private int from;
            private int to;

            /** The entries that the limit still allows, until it has become a bound. */
            private long left;

            private boolean isLimited;

            /** The key of the last entry found, or the place just outside the range. */
            private int position;

            private Scan(int from, int to, boolean reversed, long limit, long nowMillis) {
                this.from = from;
                this.to = limit == 0 ? from : Math.max(from, to);
                this.reversed = reversed;
                this.left = limit;
                this.isLimited = limit != Long.MAX_VALUE;
                this.position = reversed ? this.to : from - 1;
                part.entrySet()
                        .removeIf(entry -> !isLive(entry.getKey(), entry.getValue(), nowMillis));
            }

            /** Returns the entry found, or null. The read may make the transaction outdated. */
            Map.@Nullable Entry<Integer, Integer> move(CursorMove move, int key, long nowMillis) {
                if (isLimited && move != CursorMove.NEXT) {
                    int current = position;
                    finishLimit(nowMillis);
                    position = current;
                }
                int step = reversed == move.isBackwards() ? 1 : -1;
                int start =
                        switch (move) {
                            case NEXT, PREVIOUS -> position + step;
                            case SEEK, SEEK_FOR_PREVIOUS -> key;
                            case FIRST, LAST -> step > 0 ? from : to - 1;
                        };
                Map.Entry<Integer, Integer> found = search(start, step, nowMillis);
                if (found != null && isLimited && --left == 0) {
                    from = reversed ? position : from;
                    to = reversed ? to : position + 1;
                    isLimited = false;
                }
                return found;
            }

            /** Reads on to the last entry that the limit selects. */
            private void finishLimit(long nowMillis) {
                while (isLimited) {
                    if (move(CursorMove.NEXT, 0, nowMillis) == null) {
                        isLimited = false;
                    }
                }
            }

            /** Finds the first live key from {@code start} on, and notes each key as read. */
            private Map.@Nullable Entry<Integer, Integer> search(
                    int start, int step, long nowMillis) {
                position =
                        step > 0
                                ? Math.clamp(start, from, to)
                                : Math.clamp(start, from - 1, to - 1);
                for (; position >= from && position < to; position += step) {
                    asked.set(position);
                    Value value = part.get(position);
                    if (value != null
                            && (!ownThen.get(position) || value.expiryMillis() > nowMillis)) {
                        expiryMillis = Math.min(expiryMillis, value.expiryMillis());
                        return Map.entry(position, value.value());
                    }
                }
                return null;
            }
        }
    }
}
