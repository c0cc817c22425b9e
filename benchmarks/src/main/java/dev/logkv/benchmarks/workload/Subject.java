package dev.logkv.benchmarks.workload;

import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.EngineSnapshot;
import dev.logkv.benchmarks.engine.EntryCursor;
import java.util.Locale;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A store under test, with a model of its expected contents. Every read is checked, and the first
 * wrong result fails the run.
 */
record Subject(Engine engine, Keys keys, Values values, Model model) implements AutoCloseable {

    /** Entries scanned per clock read, which costs about as much as one entry. */
    static final int SCAN_LAP = 64;

    static Subject open(Session session, boolean scattered, int valueBytes, int capacity) {
        return new Subject(
                session.open(session.scale(capacity, valueBytes)),
                new Keys(scattered),
                new Values(valueBytes, session.plan().seed()),
                new Model(capacity));
    }

    /** Wraps an open store that has the plan's number of default-sized entries in random order. */
    static Subject of(Engine engine, Plan plan) {
        return of(engine, Plan.VALUE_BYTES, plan.entries(), plan.seed());
    }

    static Subject of(Engine engine, int valueBytes, int capacity, long seed) {
        return new Subject(
                engine, new Keys(true), new Values(valueBytes, seed), new Model(capacity));
    }

    /** Fails the run if a count is wrong. */
    static void expect(String what, long expected, long actual) {
        if (actual != expected) {
            throw new IllegalStateException(
                    String.format(Locale.ROOT, "%s: %,d; expected %,d", what, actual, expected));
        }
    }

    /** Inserts entries from number 0, whatever the meter's time limit. */
    void fill(int entries, Meter meter) {
        for (int entry = 0; entry < entries; entry++) {
            engine.put(keys.key(entry), values.value(entry, (byte) 0));
            meter.lap();
        }
        model.setCount(entries);
    }

    /** Puts the next generation of random entries. */
    long overwrite(long operations, long seed, Meter meter) {
        long done = 0;
        while (done < operations) {
            long entry = Mix.below(model.count(), seed, done);
            putNext(entry);
            done++;
            if (!meter.lap()) {
                break;
            }
        }
        return done;
    }

    /** Gets random entries. */
    void read(long operations, long seed, Meter meter) {
        for (long i = 0; i < operations; i++) {
            check(Mix.below(model.count(), seed, i));
            if (!meter.lap()) {
                return;
            }
        }
    }

    /** Gets absent keys. */
    void readMissing(long operations, long seed, Meter meter) {
        for (long i = 0; i < operations; i++) {
            long number = Mix.below(Integer.MAX_VALUE, seed, i);
            if (engine.get(keys.absent(number)) != null) {
                throw new IllegalStateException("a get returned a value for absent key " + number);
            }
            if (!meter.lap()) {
                return;
            }
        }
    }

    void putNext(long entry) {
        short generation = model.next(entry);
        engine.put(keys.key(entry), values.value(entry, (byte) generation));
        model.setGeneration(entry, generation);
    }

    /** Like {@link #putNext}, in a transaction that first reads and checks the entry. */
    void modifyNext(long entry) {
        short generation = model.next(entry);
        engine.modify(
                keys.key(entry),
                value -> {
                    check(entry, value);
                    return values.value(entry, (byte) generation);
                });
        model.setGeneration(entry, generation);
    }

    /** Gets and checks an entry that no other thread is writing. */
    void check(long entry) {
        check(entry, engine.get(keys.key(entry)));
    }

    /** Like {@link #check(long)}, in a snapshot that is opened for this one get. */
    void checkInSnapshot(long entry) {
        try (EngineSnapshot snapshot = engine.snapshot()) {
            check(entry, snapshot.get(keys.key(entry)));
        }
    }

    /** Checks the result of any read of an entry that no other thread is writing. */
    void check(long entry, byte @Nullable [] result) {
        byte[] value = values.check(entry, result);
        byte generation = (byte) model.generation(entry);
        if (Values.generationOf(value) != generation) {
            throw new IllegalStateException(
                    String.format(
                            Locale.ROOT,
                            "entry %,d is in generation %d, not %d",
                            entry,
                            Values.generationOf(value),
                            generation));
        }
    }

    /** Gets an entry that another thread may be writing. */
    void checkShared(long entry) {
        short before = model.generation(entry);
        byte[] value = values.check(entry, engine.get(keys.key(entry)));
        short after = model.generation(entry);
        if (!Model.isBetween(Values.generationOf(value), before, after)) {
            throw new IllegalStateException(
                    String.format(
                            Locale.ROOT,
                            "entry %,d is in generation %d, not one of %d to %d",
                            entry,
                            Values.generationOf(value) & 0xff,
                            before & 0xff,
                            (after + 1) & 0xff));
        }
    }

    /**
     * Scans the store and checks that each entry appears once, in order, in its latest generation.
     *
     * @param every only entries whose number is a multiple of this are live
     */
    void scan(boolean reversed, int every, Meter meter) {
        scan(reversed, entry -> entry % every == 0, meter);
    }

    /** Scans a store in which exactly the entries that match a predicate are live. */
    void scan(boolean reversed, LongPredicate live, Meter meter) {
        long count = 0;
        long numbers = 0;
        long generations = 0;
        try (EntryCursor cursor = engine.scan(null, reversed)) {
            long before = 0;
            int pending = 0;
            while (cursor.next()) {
                byte[] key = cursor.key();
                byte[] value = cursor.value();
                checkStep(before, key, value, reversed, count == 0);
                before = Keys.prefixOf(key);
                numbers += Keys.entryOf(key);
                generations += Values.generationOf(value);
                count++;
                if (++pending == SCAN_LAP) {
                    pending = 0;
                    if (!meter.lap(SCAN_LAP)) {
                        return;
                    }
                }
            }
            meter.lap(pending);
        }
        checkSums(live, count, numbers, generations);
    }

    private void checkSums(LongPredicate live, long count, long numbers, long generations) {
        long expectedCount = 0;
        long expectedNumbers = 0;
        long expectedGenerations = 0;
        for (long entry = 0; entry < model.count(); entry++) {
            if (live.test(entry)) {
                expectedCount++;
                expectedNumbers += entry;
                expectedGenerations += (byte) model.generation(entry);
            }
        }
        if (count != expectedCount
                || numbers != expectedNumbers
                || generations != expectedGenerations) {
            throw new IllegalStateException(
                    String.format(
                            Locale.ROOT,
                            "a scan shows %,d entries, numbers %,d, generations %,d; expected %,d, %,d, %,d",
                            count,
                            numbers,
                            generations,
                            expectedCount,
                            expectedNumbers,
                            expectedGenerations));
        }
    }

    /** Seeks to an existing entry and scans up to {@code length} entries from it. */
    void seek(long entry, int length) {
        byte[] from = keys.key(entry);
        try (EntryCursor cursor = engine.scan(from, false)) {
            long before = 0;
            for (int i = 0; i < length && cursor.next(); i++) {
                byte[] key = cursor.key();
                if (i == 0 && !keys.isKeyOf(entry, key)) {
                    throw new IllegalStateException(
                            String.format(Locale.ROOT, "seek of entry %,d fails", entry));
                }
                checkStep(before, key, cursor.value(), false, i == 0);
                before = Keys.prefixOf(key);
            }
        }
    }

    private static void checkStep(
            long before, byte[] key, byte @Nullable [] value, boolean reversed, boolean first) {
        long prefix = Keys.prefixOf(key);
        int order = Long.compareUnsigned(before, prefix);
        if (!first && (reversed ? order <= 0 : order >= 0)) {
            throw new IllegalStateException("a scan is out of order");
        }
        if (value == null || Values.entryOf(value) != Keys.entryOf(key)) {
            throw new IllegalStateException(
                    String.format(
                            Locale.ROOT,
                            "a scan has a wrong value of entry %,d",
                            Keys.entryOf(key)));
        }
    }

    @Override
    public void close() {
        engine.close();
    }
}
