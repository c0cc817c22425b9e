package dev.logkv.tests.cost;

import static dev.logkv.engine.base.fs.StoreFile.FOLIO_BYTES;
import static dev.logkv.tests.cost.DirtyPages.PAGE_BYTES;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.base.fs.UninterruptibleOutput;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.tests.cost.MeteredDisk.Work;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MeteredDiskTest {

    private static final String NAME = "file";
    private static final long FILE_BYTES = 4L * FOLIO_BYTES;

    private final VirtualClock clock = new VirtualClock();
    private final MeteredDisk disk = new MeteredDisk(clock);
    private final Arena arena = Arena.ofConfined();
    private final Directory directory;
    private final StoreFile file;

    MeteredDiskTest() throws IOException {
        directory = disk.fileSystem().openDirectory(SimulatedStore.PATH);
        file = directory.create(NAME);
        file.allocate(0, FILE_BYTES);
    }

    @AfterEach
    void close() throws IOException {
        arena.close();
        file.close();
        disk.close();
    }

    @Test
    void allocate_ofFourFolios_takesFourCallsAndWritesTheZeros() {
        assertThat(disk.settle()).isEqualTo(new Work(4, 0, FILE_BYTES));
        assertThat(disk.usedBytes()).isEqualTo(FILE_BYTES);
    }

    @Test
    void fsync_afterCallsAndMappedWrites_writesTheirPagesAndFoliosOnce() throws IOException {
        MemorySegment mapping = file.map(FILE_BYTES, true, arena);
        Work before = disk.settle();

        file.write(PAGE_BYTES - 1, MemorySegment.ofArray(new byte[] {1, 1}));
        file.write(0, MemorySegment.ofArray(new byte[] {1}));
        mapping.set(ValueLayout.JAVA_BYTE, FILE_BYTES - 1, (byte) 1);
        file.fsync(mapping.asSlice(FILE_BYTES - 1));
        directory.delete(NAME);

        assertThat(disk.settle().minus(before))
                .isEqualTo(new Work(2, 1, 2 * PAGE_BYTES + FOLIO_BYTES));
    }

    @Test
    void write_thatIsSynchronous_writesOnlyItsPage() throws IOException {
        try (UninterruptibleOutput output = requireNonNull(directory.openOutput(NAME, true))) {
            output.write(0, new byte[1], 0, 1);
        }
        directory.delete(NAME);

        assertThat(disk.settle()).isEqualTo(new Work(5, 1, PAGE_BYTES));
    }

    @Test
    void delete_beforeWriteback_writesNothing() throws IOException {
        clock.advance(DirtyPages.EXPIRY_MILLIS - 1);
        directory.delete(NAME);

        assertThat(disk.settle().writtenBytes()).isZero();
    }

    @Test
    void delete_afterWriteback_savesNothing() throws IOException {
        clock.advance(DirtyPages.EXPIRY_MILLIS);
        directory.delete(NAME);

        assertThat(disk.settle().writtenBytes()).isEqualTo(FILE_BYTES);
    }
}
