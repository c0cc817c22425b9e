package dev.logkv.engine.tree;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the count of recent scans, which can trigger compaction in a small store. */
class RecentScansTest {

    private final RecentScans scans = new RecentScans();

    @Test
    void count_scansContinue_isThatOfOneFlushInterval() {
        scans.count(1, 1);
        assertThat(scans.count(1, 900)).isEqualTo(899);
        assertThat(scans.count(2, 1_000)).isEqualTo(999);
        assertThat(scans.count(2, 1_010)).isEqualTo(999);
        assertThat(scans.count(3, 1_020)).isEqualTo(20);
    }

    @Test
    void count_scansHaveStopped_isZero() {
        scans.count(1, 0);
        assertThat(scans.count(2, 1_000)).isZero();
        assertThat(scans.count(2, 1_000)).isZero();
    }
}
