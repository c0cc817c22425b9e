package dev.logkv.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.testkit.fs.WatchedLoads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a recovery scan prefetches each part of a segment before it reads that part. The
 * segment may not be in the page cache, and a thread in a page fault would stall all other threads.
 */
class ColdSegmentTest {

    /** The second segment, which contains more bytes than one prefetch loads. */
    private static final int SEGMENT = 2;

    private static final int SEGMENT_BYTES = 1 << 20;
    private static final int ENTRIES = 1000;

    @TempDir private Path temp;

    /** The byte range that was prefetched last. */
    private long loadedFrom;

    private long loadedTo;

    @Test
    void next_loadsEachPartRightBeforeItIsRead() throws IOException {
        fill();
        try (Directory directory = new DiskFileSystem().openDirectory(temp.resolve("store"))) {
            SegmentImage image =
                    SegmentImage.open(WatchedLoads.in(directory, this::load), SEGMENT, false);
            RecordScanner scanner = new RecordScanner(image, image.header());
            int operations = 0;
            while (scanner.next()) {
                operations += scanner.operations();
                assertThat(loadedFrom).isLessThanOrEqualTo(scanner.end());
                assertThat(loadedTo)
                        .isBetween(scanner.end(), scanner.end() + SegmentImage.PIECE_BYTES);
            }
            assertThat(operations).isBetween(300, ENTRIES);
            assertThat(scanner.end()).isGreaterThan(SegmentImage.PIECE_BYTES);

            assertThat(scanner.isFollowed()).isFalse();
            assertThat(loadedTo).isEqualTo(SEGMENT_BYTES);
            loadedTo = 0;
            assertThat(scanner.isZeroToLimit()).isTrue();
            assertThat(loadedTo).isEqualTo(SEGMENT_BYTES);
            image.close();
        }
    }

    private void fill() {
        try (LogKV store = LogKV.open(temp.resolve("store"))) {
            for (int i = 0; i < ENTRIES; i++) {
                store.put(ByteBuffer.allocate(4).putInt(i).array(), new byte[i]);
            }
        }
    }

    private boolean load(long offset, long bytes) {
        loadedFrom = offset;
        loadedTo = offset + bytes;
        return false;
    }
}
