package dev.logkv.engine.base.fs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests whether a mapping is synced explicitly. A test cannot see past the page cache, so it passes
 * unmapped memory, which the JVM refuses to sync.
 */
class DiskFileForceTest {

    private static final int BYTES = 256 << 10;

    @TempDir Path temp;

    @Test
    void force_channelLeavesMappingsAlone_forcesTheMappingToo() throws IOException {
        try (DiskFile file = create(false);
                Arena arena = Arena.ofShared()) {
            MemorySegment mapping = file.map(BYTES, true, arena);
            mapping.fill((byte) 1);
            file.fsync(mapping.asSlice(5_000, 10_000));
            file.fsyncFirst(mapping, 10);
            assertThat(mapping.mismatch(arena.allocate(BYTES).fill((byte) 1))).isEqualTo(-1);
            assertThatThrownBy(() -> file.fsync(arena.allocate(BYTES)))
                    .isInstanceOf(UnsupportedOperationException.class);
        }
    }

    @Test
    void force_channelForcesMappings_isLeftToTheChannel() throws IOException {
        try (DiskFile file = create(true);
                Arena arena = Arena.ofShared()) {
            file.fsync(arena.allocate(100));
            assertThat(file.size()).isEqualTo(BYTES);
        }
    }

    private DiskFile create(boolean isMappingSynced) throws IOException {
        FileChannel channel =
                FileChannel.open(
                        temp.resolve("f"),
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE);
        DiskFile file = new DiskFile("f", channel, isMappingSynced);
        file.allocate(0, BYTES);
        return file;
    }
}
