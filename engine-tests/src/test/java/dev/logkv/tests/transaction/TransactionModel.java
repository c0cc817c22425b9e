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
 * What a store with transactions has to do, with small numbers for keys and values. It says of each
 * transaction what it reads, and whether it conflicts: if somebody has changed a place since it
 * began that it had asked the store for, or if a value has expired that it got. Neither more nor
 * less, but for one case: a key that was absent, was put, and is gone again, may have left no trace
 * or some.
 */
final class TransactionModel {

    private static final long NEVER = Long.MAX_VALUE;

    /** What lies under a key. */
    private record Value(int value, long expiryMillis) {}

    /** Places that were changed, or read; the second exclusive. */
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

    /** What becomes of a commit. */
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

    /** A transaction that has begun. */
    final class Open {

        private final int begun = changes.size();
        private final Set<Integer> before;
        private final long beganMillis;
        private final NavigableMap<Integer, Value> seen = new TreeMap<>(entries);

        /** Where this transaction itself decides what is there. */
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

        /** Returns whether something has expired that was seen: it can only conflict then. */
        boolean isOutdated(long nowMillis) {
            return expiryMillis <= nowMillis;
        }

        /** What the store has is judged by the time at which this began. */
        private boolean isLive(int key, Value value, long nowMillis) {
            return value.expiryMillis() > (isOwn(key) ? nowMillis : beganMillis);
        }

        /** Returns what lies under a key, or null. Afterwards all may be outdated. */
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

        /** Returns what becomes of a commit at this moment. */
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

        /** Says that another write comes right after this, whether it is committed or not. */
        void follow(Write write) {
            following = write;
        }

        /** Ends this. */
        void end(boolean isCommitted) {
            if (isCommitted) {
                writes.forEach(TransactionModel.this::apply);
            }
            if (following != null) {
                apply(following);
            }
        }

        /** A cursor over what is seen now. */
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

            /** Returns the next key and value, or null. Afterwards all may be outdated. */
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
