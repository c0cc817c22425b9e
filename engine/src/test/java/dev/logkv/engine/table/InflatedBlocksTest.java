package dev.logkv.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.Test;

/** Tests the contents and the memory bound of the cache of decompressed blocks. */
class InflatedBlocksTest {

    private static final int BLOCK_BYTES = 100;

    private final InflatedBlocks blocks = new InflatedBlocks();

    private static MemorySegment block() {
        return MemorySegment.ofArray(new byte[BLOCK_BYTES]);
    }

    @Test
    void lastBlock_isThere_andNoOther() {
        Object table = new Object();
        MemorySegment bytes = block();
        blocks.put(table, 7, bytes);

        assertThat(blocks.get(table, 7)).isSameAs(bytes);
        assertThat(blocks.get(table, 8)).isNull();
        assertThat(blocks.get(table, 7 + InflatedBlocks.BLOCKS_MAX)).isNull();
        assertThat(blocks.get(new Object(), 7)).isNull();
    }

    @Test
    void memory_isBounded_howeverManyTablesAreRead() {
        for (int table = 0; table < 1_000; table++) {
            Object id = new Object();
            for (int block = 0; block < 10; block++) {
                blocks.put(id, block, block());
                assertThat(blocks.get(id, block)).isNotNull();
            }
        }

        assertThat(blocks.bytes())
                .isPositive()
                .isLessThanOrEqualTo((long) InflatedBlocks.BLOCKS_MAX * BLOCK_BYTES);
    }
}
