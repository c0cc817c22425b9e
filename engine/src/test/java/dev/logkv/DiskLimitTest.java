package dev.logkv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.build.DiskUse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DiskLimitTest {
    private static final long LIMIT = 8 << 20;
    private static final Options LIMITED = Options.builder().diskBytesMax(LIMIT).build();
    private static final byte[] VALUE = new byte[16 << 10];

    static {
        new SplittableRandom(1).nextBytes(VALUE); // or compression would make room
    }

    @TempDir Path directory;

    @Test
    @Tag("long")
    void put_atTheLimit_isRefusedUntilADeletion() {
        try (var disk = new DiskUse(directory);
                LogKV store = LogKV.open(directory, LIMITED)) {
            assertThatThrownBy(() -> fill(store, LIMIT))
                    .isInstanceOf(LogKVException.OutOfSpace.class);
            store.deleteRange(Range.all());
            fill(store, LIMIT / 8);
            assertThat(disk.peakBytes()).isBetween(LIMIT / 2, LIMIT);
        }
    }

    @Test
    void open_storeAboveTheLimit_shrinksAfterDeletions() {
        try (LogKV store =
                LogKV.open(directory, Options.builder().compression(Compression.NONE).build())) {
            fill(store, 2 * LIMIT);
        }
        try (LogKV store = LogKV.open(directory, LIMITED)) {
            assertThat(store.headroomBytes()).isZero();
            try (Snapshot ignored = store.snapshot()) {
                store.deleteRange(Range.from(key(LIMIT / 8)));
                assertThat(store.liveBytes()).isBetween(LIMIT / 16, LIMIT / 4);
            }
            store.compact();
            assertThat(store.headroomBytes()).isPositive();
            assertThat(DiskUse.of(directory)).isLessThan(LIMIT);
        }
    }

    private static void fill(LogKV store, long bytes) {
        for (long offset = 0; offset < bytes; offset += VALUE.length) {
            store.put(key(offset), VALUE);
        }
    }

    private static byte[] key(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
