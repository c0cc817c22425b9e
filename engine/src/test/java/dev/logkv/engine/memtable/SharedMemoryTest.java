package dev.logkv.engine.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the accounting and the debt of a memory budget that several stores share. */
class SharedMemoryTest {

    private final SharedMemory shared = new SharedMemory(1 << 20);

    @Test
    void taken_isWhatAllMemtablesHave_andNothingOnceTheyAreClosed() {
        MemtableMemory first = new MemtableMemory(shared, 1_000);
        MemtableMemory second = new MemtableMemory(shared, 2_000);

        assertThat(shared.taken()).isEqualTo(first.bytes() + second.bytes());

        first.close();
        assertThat(shared.taken()).isEqualTo(second.bytes());
        second.close();
        second.close();
        assertThat(shared.taken()).isZero();
    }

    @Test
    void debt_isOneAtHalfOfTheBudget_andTwoAtThreeQuarters() {
        try (MemtableMemory memory = new MemtableMemory(shared, 0)) {
            memory.allocate((1 << 18) - memory.bytes());
            assertThat(shared.debt()).isZero();

            memory.allocate(1 << 18);
            assertThat(shared.debt()).isEqualTo(1);

            memory.allocate(1 << 18);
            assertThat(shared.debt()).isEqualTo(2);
        }
    }
}
