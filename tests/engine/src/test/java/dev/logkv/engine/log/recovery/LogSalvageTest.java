package dev.logkv.engine.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.log.AnchoredLog;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentFuzz;
import dev.logkv.engine.log.SegmentImage;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.testkit.fuzz.FuzzFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how repair reads a log with implausible files: a huge segment number, or an oversized
 * segment.
 */
class LogSalvageTest {

    /** Reporting each missing segment number separately would exhaust time and memory. */
    @Test
    void salvage_aFileNamedForAFarNumber_isOneLossAndNotOneForEachBefore() throws IOException {
        List<Loss> losses = new ArrayList<>();
        SegmentFuzz.Everything found = new SegmentFuzz.Everything();
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            try (AnchoredLog log = AnchoredLog.open(fs, LogAnchor.FIRST)) {
                log.append(3);
            }
            byte[] segment = AnchoredLog.read(fs, 1);
            try (FuzzFiles files =
                            FuzzFiles.of(SegmentFiles.name(1), segment)
                                    .add("999999999999.log", segment);
                    StoredLog log = StoredLog.open(files.directory(), 1)) {
                log.salvage(
                        AnchoredLog.STORE_ID, LogAnchor.FIRST, 1, found, losses::add, losses::add);
            }
        }
        assertThat(found.operations).hasSize(3);
        assertThat(losses)
                .extracting(Loss::problem)
                .containsExactly(
                        "the file is missing, and so are all others up to 999999999998.log",
                        "expected file number 999999999999, found 1");
    }

    @Test
    void open_aFileLongerThanAnIndexReaches_isCorruption(@TempDir Path path) throws IOException {
        try (RandomAccessFile file =
                new RandomAccessFile(path.resolve(SegmentFiles.name(1)).toFile(), "rw")) {
            file.setLength(SegmentImage.BYTES_MAX + 1); // sparse: takes no space
        }
        try (Directory directory = new DiskFileSystem().openDirectory(path)) {
            assertThatThrownBy(() -> StoredLog.open(directory, 1))
                    .isInstanceOf(LogKVException.Corruption.class)
                    .hasMessageContaining(
                            "4,294,967,297 bytes, which exceeds the maximum segment size");
        }
    }
}
