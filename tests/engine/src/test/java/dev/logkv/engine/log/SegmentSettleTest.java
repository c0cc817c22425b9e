package dev.logkv.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import org.junit.jupiter.api.Test;

/**
 * Tests {@code Segment.settle} after an append was aborted before it published the new end. A
 * complete record is kept, and a partial one is erased.
 */
class SegmentSettleTest {

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();

    @Test
    void recordThatIsWhole_counts_andOfAnotherNothingIsLeft() throws IOException {
        try (AnchoredLog log = AnchoredLog.open(fs, LogAnchor.FIRST);
                Directory directory = fs.openDirectory(SimulatedStore.PATH)) {
            log.append(2);
            Segment written = log.segment(0);
            long before = written.usedBytes();
            log.append(1);
            long end = written.usedBytes();
            try (StoreFile file = directory.open(written.name())) {
                Segment unaware = unaware(written, file, before);
                assertThat(unaware.settle()).isEqualTo(log.nextSequence());
                assertThat(unaware.usedBytes()).isEqualTo(end);
                assertThat(unaware.lastChecksum()).isEqualTo(written.lastChecksum());

                written.bytes().set(ValueLayout.JAVA_BYTE, end - 1, (byte) 77);
                Segment torn = unaware(written, file, before);
                assertThat(torn.settle()).isEqualTo(log.nextSequence() - 1);
                assertThat(torn.usedBytes()).isEqualTo(before);
                assertThat(written.bytes().get(ValueLayout.JAVA_INT_UNALIGNED, before)).isZero();
            }
        }
    }

    /** Returns a view of the segment that knows only the records before {@code end}. */
    private static Segment unaware(Segment segment, StoreFile file, long end) throws IOException {
        RecordScanner scanner = new RecordScanner(segment.bytes(), segment.header(), end);
        while (scanner.next()) {
            // skip to the end
        }
        return Segment.resume(segment.header(), file, segment.bytes(), segment.arena(), scanner);
    }
}
