package dev.logkv.testkit.fs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.testkit.SimulationFixture;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a simulated system on which fsync does not cover memory-mapped stores. */
class FsyncReachTest {

    private static final int PAGE = Page.BYTES;

    private final SimulatedFileSystem fs =
            SimulatedFileSystem.crashable(CrashOptions.of(1, 10, FsyncReach.WRITTEN));
    private final Arena arena = Arena.ofShared();
    private StoreFile file;
    private MemorySegment mapping;

    @BeforeEach
    void createFile() throws IOException {
        try (Directory directory = fs.openDirectory(SimulationFixture.STORE)) {
            file = directory.create("f");
            file.allocate(0, 3 * PAGE);
            file.fsync();
            directory.sync();
            mapping = file.map(3 * PAGE, true, arena);
        }
    }

    @AfterEach
    void closeFile() throws IOException {
        arena.close();
        file.close();
        fs.assertNothingLeaked();
    }

    @Test
    void force_channelAlone_keepsWhatWasWrittenOnly() throws IOException {
        SimulationFixture.set(mapping, 0, 1);
        file.write(1, SimulationFixture.text("w"));
        file.fsync();
        assertThat(durable()).startsWith(0, 'w');
    }

    @Test
    void force_partOfTheMapping_keepsItsPagesOnly() throws IOException {
        for (int page = 0; page < 3; page++) {
            SimulationFixture.set(mapping, (long) page * PAGE, 1);
        }
        file.fsync(mapping.asSlice(PAGE + 10, 1));
        byte[] durable = durable();
        assertThat(new byte[] {durable[0], durable[PAGE], durable[2 * PAGE]})
                .containsExactly(0, 1, 0);
    }

    /** The store and the write share one cached page, so its writeback includes the newer bytes. */
    @Test
    void force_writtenOverWhatWasStored_neverComesBackOlder() throws IOException {
        SimulationFixture.set(mapping, 0, 1);
        SimulationFixture.set(mapping, 1, 1);
        fs.boundary("stored");
        file.write(0, SimulationFixture.text("w"));
        file.fsync();
        assertThat(fs.boundary("now").images(1).map(FsyncReachTest::content))
                .allMatch(content -> content[0] == 'w')
                .anyMatch(content -> content[1] == 0)
                .anyMatch(content -> content[1] == 1);
    }

    @Test
    void force_partOfAnotherMapping_isRefused() {
        MemorySegment other = arena.allocate(10);
        assertThatThrownBy(() -> file.fsync(other)).isInstanceOf(IllegalArgumentException.class);
    }

    private byte[] durable() {
        return content(fs.boundary("now").powerLoss());
    }

    private static byte[] content(CrashImage image) {
        Map<String, byte[]> files = SimulationFixture.filesOf(image);
        return SimulationFixture.contentOf(files, "f");
    }
}
