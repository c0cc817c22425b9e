package dev.logkv.cluster.raft;

import static dev.logkv.cluster.node.TestNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.cluster.node.TestCluster;
import dev.logkv.cluster.node.TestNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the start from a Raft log whose last write was interrupted. */
@Tag("slow")
class TornTailTest {
    private static final int SECTOR = 512;
    private static final int ENTRY_BYTES = 8 * SECTOR;

    @TempDir Path root;

    @Test
    void restart_lastEntryIsPartlyWritten_continuesBeforeIt() throws IOException {
        try (var cluster = new TestCluster(root, 1)) {
            TestNode node = cluster.put(0, "acknowledged", "v");
            node.close();
            byte[] torn = Arrays.copyOf(entry(9), 2 * ENTRY_BYTES);
            Arrays.fill(torn, ENTRY_BYTES / 2, torn.length, (byte) 0);
            Files.write(node.openSegment(0), torn, StandardOpenOption.APPEND);

            node.restart();

            assertThat(cluster.leader(0).get(0, "acknowledged")).isEqualTo(bytes("v"));
        }
    }

    @Test
    void repair_anySectorOfTheLastEntryIsMissing_keepsTheOthers() throws IOException {
        int last = 8 + entry(1).length;
        for (int from = last, to; from < last + entry(2).length; from = to) {
            to = (from / SECTOR + 1) * SECTOR;
            byte[] segment = segment();
            Arrays.fill(segment, from, to, (byte) 0);

            assertThat(repaired(segment)).isEqualTo(Arrays.copyOf(segment, last));
        }
    }

    @Test
    void repair_flippedBitOrHoleBeforeAnEntry_isCorruption() throws IOException {
        byte[] flipped = segment();
        flipped[3 * ENTRY_BYTES / 2] ^= 1;
        byte[] holed = segment();
        Arrays.fill(holed, SECTOR, 2 * SECTOR, (byte) 0);

        assertThatThrownBy(() -> repaired(flipped)).hasMessageContaining("is corrupt at offset");
        assertThatThrownBy(() -> repaired(holed)).hasMessageEndingWith("is corrupt at offset 8");
        assertThat(repaired(segment())).hasSize(8 + 2 * entry(1).length);
    }

    private byte[] repaired(byte[] segment) throws IOException {
        Path file = Files.write(root.resolve("segment"), segment);
        TornTail.repair(file);
        return Files.readAllBytes(file);
    }

    /** Returns two entries in a preallocated file. */
    private static byte[] segment() throws IOException {
        return ByteBuffer.allocate(4 * ENTRY_BYTES)
                .put(bytes("RaftLog1"))
                .put(entry(1))
                .put(entry(2))
                .array();
    }

    private static byte[] entry(int index) throws IOException {
        byte[] data = new byte[ENTRY_BYTES];
        new Random(index).nextBytes(data);
        return RaftLogs.framed(RaftLogs.proto(1, index, data));
    }
}
