package dev.logkv.engine.base.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the limit on the arrays that grow with the files. */
class SideMemoryTest {
    private final SideMemory memory = new SideMemory();
    private final List<byte[]> kept = new ArrayList<>();

    @BeforeEach
    void limit() {
        memory.limit(1_000);
    }

    @Test
    void allocate_largeArrays_leaveRoomForTheOthers() {
        assertThat(admits(1, 750, true)).isTrue();
        assertThat(admits(2, 1, true)).isFalse();
        assertThat(admits(2, 250, false)).isTrue();
        assertThat(admits(2, 1, false)).isFalse();
    }

    @Test
    void release_ofAFile_freesOnlyItsShare() {
        assertThat(admits(1, 200, false) && admits(1, 400, false) && admits(2, 400, false))
                .isTrue();
        memory.release(1, any -> true);
        memory.release(1, any -> true);

        assertThat(admits(3, 601, false)).isFalse();
        assertThat(admits(3, 600, false)).isTrue();
    }

    @Test
    void release_ofOneArray_keepsTheOthersOfItsFile() {
        assertThat(admits(1, 300, false) && admits(1, 700, false)).isTrue();
        memory.release(1, array -> array.refersTo(kept.getFirst()));

        assertThat(admits(2, 301, false)).isFalse();
        assertThat(admits(2, 300, false)).isTrue();
    }

    @Test
    void allocate_afterACollection_countsEachArrayOutOnce() {
        assertThat(admits(1, 500, false) && admits(2, 500, false)).isTrue();
        memory.release(1, any -> true);
        kept.clear();

        boolean isAdmitted = false;
        for (int attempt = 0; attempt < 100 && !isAdmitted; attempt++) {
            System.gc();
            isAdmitted = admits(3, 1_000, false);
        }
        assertThat(isAdmitted).isTrue();
        assertThat(admits(4, 1, false)).isFalse();
    }

    private boolean admits(long file, int bytes, boolean isLarge) {
        byte[] array = memory.allocate(file, bytes, isLarge, () -> new byte[bytes]);
        return array != null && kept.add(array);
    }
}
