package dev.logkv.tests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.Latencies;
import dev.logkv.Latencies.Cause;
import dev.logkv.Latencies.Latency;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.build.ChildJvm;
import dev.logkv.tests.support.ReadingProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the operation counts and latencies that {@code LogKV.latencies} reports. */
@Tag("slow")
@Tag("portable")
class StoreLatenciesTest {

    private static final byte[] KEY = {1};

    @Test
    void latencies_fewOperations_countEachOnce() {
        try (LogKV db = LogKV.inMemory()) {
            db.put(KEY, KEY);
            db.delete(KEY);
            db.write(batch -> batch.put(KEY, KEY).delete(new byte[] {2}));
            db.put(KEY, KEY, Durability.SYNC);
            db.transact(transaction -> transaction.put(KEY, KEY));
            db.get(KEY);
            db.getAll(List.of(KEY, KEY, KEY));
            db.read(KEY, value -> value.byteSize());
            try (Cursor cursor = db.scan(Range.all())) {
                assertThat(cursor.next()).isTrue();
                assertThat(cursor.next()).isFalse();
            }

            Latencies latencies = db.latencies();

            assertThat(latencies.put().count()).isEqualTo(3);
            assertThat(latencies.commit().count()).isEqualTo(2);
            assertThat(latencies.get().count()).isEqualTo(5);
            assertThat(latencies.scan().count()).isEqualTo(1);
            assertThat(latencies.step().count()).isZero();
            assertThat(latencies.stalls())
                    .extracting("cause")
                    .containsExactly((Object[]) Cause.values());
        }
    }

    @Test
    void latencies_manyOperations_estimateTheirNumber() {
        int operations = 10_000;
        try (LogKV db = LogKV.inMemory()) {
            for (int i = 0; i < operations; i++) {
                db.put(new byte[] {(byte) (i >> 8), (byte) i}, KEY);
            }
            for (int i = 0; i < operations; i++) {
                db.get(KEY);
            }
            try (Cursor cursor = db.scan(Range.all())) {
                while (cursor.next()) {
                    // each step counts
                }
            }

            Latencies latencies = db.latencies();

            for (Latency latency : List.of(latencies.put(), latencies.get(), latencies.step())) {
                assertThat(latency.count()).isBetween(operations - 300L, operations + 300L);
                assertThat(latency.totalNanos()).isPositive();
                assertThat(latency.percentile(50)).isBetween(0L, latency.maxNanos());
            }
        }
    }

    @Test
    void latencies_ofAClosedStore_areRefused() {
        LogKV db = LogKV.inMemory();
        db.close();

        assertThatIllegalStateException().isThrownBy(db::latencies);
    }

    /** Simulates a jlink image without the Flight Recorder module. */
    @Test
    void store_whereTheJvmHasNoFlightRecorder_works(@TempDir Path temp) throws IOException {
        Path store = temp.resolve("store");
        try (LogKV db = LogKV.open(store)) {
            db.put(KEY, KEY);
        }
        List<String> withoutIt = List.of("--limit-modules", "java.management,jdk.management");
        try (ChildJvm child = ChildJvm.start(ReadingProgram.class, withoutIt, store.toString())) {
            assertThat(child.lines()).containsExactly("01=01");
            assertThat(child.exitCode()).isZero();
        }
    }
}
