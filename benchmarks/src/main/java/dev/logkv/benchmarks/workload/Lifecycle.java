package dev.logkv.benchmarks.workload;

import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Stats;
import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Takes one store through a load, overwrites, point and range deletions, a full compaction, and
 * reopening after a close and after a kill. Gets and scans verify the contents between the stages.
 * Each phase also reports memory, I/O and disk space.
 */
final class Lifecycle extends Family {

    /** Keys whose first byte is in this range, about a third, are deleted by 85 range deletions. */
    private static final int RANGES_FROM = 0x40;

    private static final int RANGES_TO = 0x95;

    private static final int READS_MAX = 1_000_000;
    private static final int REWRITTEN_BEFORE_KILL = 200_000;
    private static final int VERIFIED_AFTER_OPEN = 10_000;
    private static final Keys KEYS = new Keys(true);

    private final boolean limited;

    /** Creates the family, optionally with a memory limit that includes the page cache. */
    Lifecycle(String name, boolean limited) {
        super(name, phases().map(phase -> name + "-" + phase).toList(), Capability.LOGKV_API);
        this.limited = limited;
    }

    private static Stream<String> phases() {
        return Stream.of(
                        Stream.of("load", "flush"),
                        readPhases("loaded"),
                        Stream.of("overwrite", "delete", "delete-range"),
                        readPhases("changed"),
                        Stream.of("compact"),
                        readPhases("compacted"),
                        Stream.of("open-closed", "open-killed"))
                .flatMap(Function.identity());
    }

    private static Stream<String> readPhases(String stage) {
        return Stream.of("get-", "missing-", "scan-", "reverse-").map(read -> read + stage);
    }

    @Override
    public boolean isLimited() {
        return limited;
    }

    @Override
    public int steps() {
        return 4;
    }

    @Override
    public boolean isKilled(int step) {
        return step == 2;
    }

    @Override
    public void run(Session session, int step) {
        switch (step) {
            case 0 -> build(session);
            case 1 -> reopen(session, "open-closed");
            // Leaves the store open, because this process is about to be killed.
            case 2 -> rewrite(finalState(session.openWithBackgroundSync(), session.plan()));
            default -> reopen(session, "open-killed");
        }
    }

    private void build(Session session) {
        int entries = session.plan().entries();
        try (Subject subject = Subject.of(session.openWithBackgroundSync(), session.plan())) {
            LogKV db = subject.engine().logkv();
            phase(session, db, "load", (_, meter) -> subject.fill(entries, meter));
            phase(session, db, "flush", repeat(1, _ -> db.flush()));
            verify(session, subject, "loaded", _ -> true);

            phase(
                    session,
                    db,
                    "overwrite",
                    repeat(Math.ceilDiv(entries, 2), i -> subject.putNext(2 * i)));
            phase(session, db, "delete", repeat(entries / 4, i -> db.delete(KEYS.key(4 * i + 3))));
            phase(
                    session,
                    db,
                    "delete-range",
                    repeat(
                            RANGES_TO - RANGES_FROM,
                            i ->
                                    db.deleteRange(
                                            Range.prefix(new byte[] {(byte) (RANGES_FROM + i)}))));
            verify(session, subject, "changed", Lifecycle::survives);

            phase(session, db, "compact", repeat(1, _ -> db.compact()));
            verify(session, subject, "compacted", Lifecycle::survives);
        }
    }

    private static boolean survives(long entry) {
        long firstByte = KEYS.prefix(entry) >>> 56;
        return entry % 4 != 3 && (firstByte < RANGES_FROM || firstByte >= RANGES_TO);
    }

    private void verify(Session session, Subject subject, String stage, LongPredicate live) {
        LogKV db = subject.engine().logkv();
        int reads = Math.min(READS_MAX, session.plan().operations());
        long seed = session.plan().seed();
        phase(session, db, "get-" + stage, repeat(reads, i -> checkRandom(subject, live, seed, i)));
        phase(
                session,
                db,
                "missing-" + stage,
                (_, meter) -> subject.readMissing(reads, seed, meter));
        phase(session, db, "scan-" + stage, (_, meter) -> subject.scan(false, live, meter));
        phase(session, db, "reverse-" + stage, (_, meter) -> subject.scan(true, live, meter));
    }

    private static void checkRandom(Subject subject, LongPredicate live, long seed, long step) {
        long entry = Mix.below(subject.model().count(), seed, step);
        if (live.test(entry)) {
            subject.check(entry);
        } else if (subject.engine().get(KEYS.key(entry)) != null) {
            throw new IllegalStateException("deleted entry " + entry + " was found");
        }
    }

    private static Session.Loop repeat(int count, LongConsumer operation) {
        return (_, meter) -> {
            for (int i = 0; i < count; i++) {
                operation.accept(i);
                meter.lap();
            }
        };
    }

    /** Runs a phase without a time limit, because the later phases depend on its result. */
    private void phase(Session session, LogKV db, String phase, Session.Loop loop) {
        ProcessFigures before = ProcessFigures.now();
        Measured measured = session.timed(name() + "-" + phase, 1, Session.UNLIMITED_SECONDS, loop);
        ProcessFigures after = ProcessFigures.now();
        Stats stats = db.stats();
        var figures = new HashMap<String, Double>();
        figures.put("seconds", measured.seconds());
        figures.put("anonymous MB", after.anonymousBytes() / 1e6);
        figures.put("memtable MB", stats.indexBytes() / 1e6);
        figures.put("read MB", (after.readBytes() - before.readBytes()) / 1e6);
        figures.put("written MB", (after.writtenBytes() - before.writtenBytes()) / 1e6);
        figures.put("disk MB", stats.diskBytes() / 1e6);
        session.report(measured.with(figures, List.of()));
    }

    private void reopen(Session session, String phase) {
        long began = System.nanoTime();
        try (Engine engine = session.openWithBackgroundSync()) {
            double millis = Session.millisSince(began);
            Subject subject = finalState(engine, session.plan());
            for (int i = 0; i < Math.min(VERIFIED_AFTER_OPEN, session.plan().entries()); i++) {
                checkRandom(subject, Lifecycle::survives, session.plan().seed(), i);
            }
            session.report(name() + "-" + phase, Map.of("open ms", millis));
        }
    }

    /** Writes existing values again, so that recovery has log records to replay. */
    private static void rewrite(Subject subject) {
        for (int i = 0; i < REWRITTEN_BEFORE_KILL; i++) {
            long entry = Mix.below(subject.model().count(), 0, i);
            if (survives(entry)) {
                byte generation = (byte) subject.model().generation(entry);
                subject.engine().put(KEYS.key(entry), subject.values().value(entry, generation));
            }
        }
    }

    /** Rebuilds the model of the store that the first JVM left. */
    private static Subject finalState(Engine engine, Plan plan) {
        Subject subject = Subject.of(engine, plan);
        subject.model().setCount(plan.entries());
        for (long entry = 0; entry < plan.entries(); entry += 2) {
            subject.model().setGeneration(entry, (short) 1);
        }
        return subject;
    }
}
