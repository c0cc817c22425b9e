package dev.logkv.tests.transaction;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Iterator;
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
        entries.forEach(
                (key, value) -> {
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
        private final List<Scan> scans = new ArrayList<>();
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

        Scan scan(int from, int to, boolean reversed, int limit, long nowMillis) {
            Scan scan = new Scan(from, to, reversed, limit, nowMillis);
            scans.add(scan);
            return scan;
        }

        /** Returns the expected outcome of a commit at the given time. */
        Outcome outcome(long nowMillis) {
            scans.forEach(Scan::addAsked);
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

            private final Places range;
            private final boolean reversed;
            private final Iterator<Map.Entry<Integer, Value>> entries;
            private final BitSet ownThen = (BitSet) own.clone();
            private int left;
            private boolean isStarted;
            private boolean isExhausted;
            private int last;

            private Scan(int from, int to, boolean reversed, int limit, long nowMillis) {
                this.range = new Places(from, to);
                this.reversed = reversed;
                this.left = limit;
                NavigableMap<Integer, Value> part = new TreeMap<>();
                if (from < to) {
                    part.putAll(seen.subMap(from, to));
                }
                part.entrySet()
                        .removeIf(entry -> !isLive(entry.getKey(), entry.getValue(), nowMillis));
                entries = (reversed ? part.descendingMap() : part).entrySet().iterator();
            }

            /** Returns the next entry, or null. The read may make the transaction outdated. */
            Map.@Nullable Entry<Integer, Integer> next(long nowMillis) {
                if (left == 0 || isExhausted) {
                    return null;
                }
                isStarted = true;
                while (entries.hasNext()) {
                    Map.Entry<Integer, Value> entry = entries.next();
                    last = entry.getKey();
                    long expiry = entry.getValue().expiryMillis();
                    if (!ownThen.get(last) || expiry > nowMillis) {
                        expiryMillis = Math.min(expiryMillis, expiry);
                        left--;
                        return Map.entry(last, entry.getValue().value());
                    }
                }
                isExhausted = true;
                return null;
            }

            private void addAsked() {
                if (isExhausted) {
                    range.addTo(asked);
                } else if (isStarted) {
                    asked.set(reversed ? last : range.from(), reversed ? range.to() : last + 1);
                }
            }
        }
    }
}
