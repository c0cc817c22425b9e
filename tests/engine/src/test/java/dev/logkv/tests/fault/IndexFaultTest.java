package dev.logkv.tests.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.engine.memtable.MemoryAllocator;
import dev.logkv.testkit.crash.StoreAction;
import dev.logkv.tests.support.QuietLog;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Fails each off-heap allocation of a memtable in turn. A failure before the log append fails only
 * that write. After the append, the memtable is rebuilt from the log and the write succeeds. A
 * permanent failure that is not a shortage makes the store read-only, with the reason.
 */
@Tag("slow")
@Tag("portable")
class IndexFaultTest {

    private static final List<StoreAction> ACTIONS = MemoryFaultRun.writes();

    private final QuietLog quiet = new QuietLog();

    @AfterEach
    void logAgain() {
        quiet.close();
    }

    /** An allocator that fails the n-th call, and optionally all later ones. */
    private static final class FailingAllocator implements MemoryAllocator, MemoryFaults {

        private final long nth;
        private final boolean forEver;
        private final Supplier<Throwable> failure;
        private long calls;
        private boolean healed;

        FailingAllocator(long nth, boolean forEver) {
            this.nth = nth;
            this.forEver = forEver;
            this.failure =
                    nth % 2 == 0 && !forEver
                            ? () -> new OutOfMemoryError("injected")
                            : () -> new IllegalArgumentException("injected");
        }

        @Override
        public MemoryAllocator allocator() {
            return this;
        }

        @Override
        public void stop() {
            healed = true;
        }

        @Override
        public boolean areForEver() {
            return forEver;
        }

        @Override
        public boolean happened() {
            return calls >= nth;
        }

        @Override
        public String toString() {
            return "allocation %s %s".formatted(nth, forEver ? "and all later" : "only");
        }

        @Override
        public MemorySegment allocate(Arena arena, long bytes, long alignment) {
            calls++;
            if (!healed && (forEver ? calls >= nth : calls == nth)) {
                switch (failure.get()) {
                    case Error error -> throw error;
                    case RuntimeException exception -> throw exception;
                    case Throwable other -> throw new AssertionError(other);
                }
            }
            return arena.allocate(bytes, alignment);
        }
    }

    @Test
    void anyAllocationFailsOnce_storeGoesOn() {
        int rebuilt = 0;
        long nth = 0;
        FailingAllocator allocator;
        do {
            nth++;
            allocator = new FailingAllocator(nth, false);
            MemoryFaultRun run = MemoryFaultRun.of(allocator, ACTIONS);
            rebuilt += run.rebuilt();
            assertThat(run.isReadOnly()).as("read-only, allocation %d", nth).isFalse();
        } while (allocator.happened());
        System.out.printf(
                Locale.ROOT,
                "allocations failed once: %d, %d indexes built again\n",
                nth - 1,
                rebuilt);
        assertThat(rebuilt).isGreaterThan(3);
    }

    @Test
    void allAllocationsFailFromOneOn_storeIsReadOnlyOrRefuses() {
        int readOnly = 0;
        long nth = 0;
        FailingAllocator allocator;
        do {
            nth++;
            allocator = new FailingAllocator(nth, true);
            readOnly += MemoryFaultRun.of(allocator, ACTIONS).isReadOnly() ? 1 : 0;
        } while (allocator.happened());
        System.out.printf(
                Locale.ROOT, "allocations failed for ever: %d, %d read-only\n", nth - 1, readOnly);
        assertThat(readOnly).isGreaterThan(2);
    }
}
