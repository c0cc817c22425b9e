package dev.logkv.benchmarks.workload;

import dev.logkv.Codec;
import dev.logkv.Entry;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.TypedBucket;
import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Measures each kind of read and write on one thread, and on two threads that share the store. The
 * threads use different entries, so any contention is the store's own.
 */
final class ThreadScaling extends Family {

    static final List<String> WORKLOADS =
            Stream.of(Operation.values())
                    .flatMap(operation -> Stream.of(operation.alone, operation.paired))
                    .toList();

    /** The store fits into the CPU's caches, because cache misses would hide contention. */
    private static final int ENTRIES_MAX = 20_000;

    /** Operations per clock read, which would otherwise be a large part of the fastest ones. */
    private static final int LAP = 64;

    /** Limits the run time if the JIT compiler never becomes idle. */
    private static final int WARM_UPS_MAX = 10;

    /** A warm-up with no more compilation time than this is the last one. */
    private static final long IDLE_COMPILER_MILLIS = 20;

    private static final int SCAN_LENGTH = 10;

    private static final Index<Long, Long> BY_VALUE =
            Index.of("value", KeyCodec.ofLong(), value -> value);

    /** The writes are last, so that the reads have a compacted store and no background work. */
    private enum Operation {
        GET("get"),
        ENTRY("entry", Capability.LOGKV_API),
        FLOOR("floor", Capability.REVERSE),
        SCAN("scan-" + SCAN_LENGTH, Capability.ORDER),
        SNAPSHOT("snapshot", Capability.SNAPSHOT),
        READ_TRANSACTION("read-tx"),
        QUERY("query", Capability.LOGKV_API),
        PUT("put"),
        WRITE_TRANSACTION("write-tx");

        final String alone;
        final String paired;

        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
        final List<Capability> needs;

        Operation(String name, Capability... needs) {
            this.alone = name + " on 1 thread";
            this.paired = name + " on 2 threads";
            this.needs = List.of(needs);
        }
    }

    ThreadScaling() {
        super("threads", WORKLOADS, Capability.TRANSACTION, Capability.MIXED_TRANSACTION);
    }

    @Override
    public void run(Session session, int step) {
        Plan plan = session.plan();
        int entries = Math.clamp(plan.entries(), 2, ENTRIES_MAX);
        try (Subject subject = Subject.open(session, true, Plan.VALUE_BYTES, entries)) {
            fill(session, subject, entries);
            for (Operation operation : Operation.values()) {
                if (operation.needs.stream().allMatch(session::can)
                        && (plan.wants(operation.alone) || plan.wants(operation.paired))) {
                    measure(session, operation, loop(plan, entries, call(operation, subject)));
                    for (int entry = 0; entry < entries; entry++) {
                        subject.check(entry);
                    }
                }
            }
        }
    }

    private static void fill(Session session, Subject subject, int entries) {
        Engine engine = subject.engine();
        for (int entry = 0; entry < entries; entry++) {
            subject.putNext(entry);
        }
        if (session.can(Capability.LOGKV_API)) {
            TypedBucket<Long, Long> numbers = numbers(engine);
            for (long entry = 0; entry < entries; entry++) {
                numbers.put(entry, entry);
            }
        }
        if (session.can(Capability.COMPACT)) {
            engine.compact();
        }
        session.settle(engine);
    }

    private static void measure(Session session, Operation operation, Session.Loop loop) {
        warmUp(session, operation, loop);
        double seconds = session.plan().limitSeconds();
        Measured alone = session.timed(operation.alone, 1, seconds, loop);
        Measured paired = session.timed(operation.paired, 2, seconds, loop);
        session.report(alone.withoutLatencies());
        session.report(
                paired.withoutLatencies()
                        .with(Map.of("speed-up", paired.rate() / alone.rate()), List.of()));
    }

    /**
     * Runs two threads, and then one until the JIT compiler is nearly idle. The compiler needs a
     * free core, and its later gains would count as the second thread's.
     */
    private static void warmUp(Session session, Operation operation, Session.Loop loop) {
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        session.warmUp(operation.paired, 2, loop);
        for (int i = 0; i < WARM_UPS_MAX; i++) {
            long before = compiler.getTotalCompilationTime();
            session.warmUp(operation.alone, 1, loop);
            if (compiler.getTotalCompilationTime() - before <= IDLE_COMPILER_MILLIS) {
                return;
            }
        }
    }

    /** Returns a loop in which each thread calls random entries of its own half. */
    private static Session.Loop loop(Plan plan, int entries, LongConsumer call) {
        long half = entries / 2;
        return (thread, meter) -> {
            long done = 0;
            do {
                for (int i = 0; i < LAP; i++) {
                    call.accept(thread * half + Mix.below(half, plan.seed(), done++));
                }
            } while (meter.lap(LAP) && done < plan.operations());
        };
    }

    /** Returns the code that applies an operation to an entry, and checks any result. */
    private static LongConsumer call(Operation operation, Subject subject) {
        Engine engine = subject.engine();
        Keys keys = subject.keys();
        return switch (operation) {
            case GET -> subject::check;
            case ENTRY ->
                    entry -> {
                        Entry found = engine.logkv().entry(keys.key(entry));
                        subject.check(entry, found == null ? null : found.value());
                    };
            case FLOOR -> entry -> subject.check(entry, engine.floor(keys.key(entry)));
            case SCAN -> entry -> subject.seek(entry, SCAN_LENGTH);
            case SNAPSHOT -> subject::checkInSnapshot;
            case READ_TRANSACTION ->
                    entry -> subject.check(entry, engine.getInTransaction(keys.key(entry)));
            case QUERY -> query(numbers(engine));
            case PUT -> subject::putNext;
            case WRITE_TRANSACTION -> subject::modifyNext;
        };
    }

    private static LongConsumer query(TypedBucket<Long, Long> numbers) {
        return entry -> {
            List<Long> found = numbers.query(BY_VALUE).equalTo(entry).values().toList();
            Subject.expect("records of a query", 1, found.size());
            Subject.expect("result of a query", entry, found.getFirst());
        };
    }

    /** Returns the typed bucket that maps each entry's number to itself. */
    private static TypedBucket<Long, Long> numbers(Engine engine) {
        return engine.logkv()
                .bucket("numbers", KeyCodec.ofLong(), Codec.ofLong(), List.of(BY_VALUE));
    }
}
