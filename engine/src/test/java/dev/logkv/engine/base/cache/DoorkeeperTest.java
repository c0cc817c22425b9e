package dev.logkv.engine.base.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DoorkeeperTest {

    @Test
    void admits_largePages_remembersOnlyWhatThePageCacheHolds() {
        assertThat(admittedAgain(4 << 10)).isGreaterThan(900);
        assertThat(admittedAgain(64 << 10)).isLessThan(100);
    }

    /** Reads 1,000 blocks twice through a page cache of 16 MiB. */
    private static long admittedAgain(int pageBytes) {
        var doorkeeper = new Doorkeeper(16 << 20, pageBytes);
        LongStream.range(0, 1_000).forEach(block -> doorkeeper.admits(1, block << 16));
        return LongStream.range(0, 1_000)
                .filter(block -> doorkeeper.admits(1, block << 16))
                .count();
    }
}
