package dev.logkv.engine.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that prefaulting, which zeroes the mapped pages ahead of the log writer, never overwrites
 * the writer's bytes.
 */
@Tag("slow")
@Tag("portable")
class PrefaultGuardTest {

    private static final int BYTES = 16 << 20;
    private static final int ROUNDS = 20;

    @TempDir private Path temp;

    @Test
    void touch_besideAWriter_takesNothingBack() throws Exception {
        long lost = 0;
        try (Directory directory = new DiskFileSystem().openDirectory(temp);
                StoreFile file = directory.create(SegmentFiles.name(1));
                Arena arena = Arena.ofShared()) {
            file.allocate(0, BYTES);
            MemorySegment bytes = file.map(BYTES, true, arena);
            for (int round = 0; round < ROUNDS; round++) {
                lost += lostBesideAWriter(file, bytes.fill((byte) 0));
            }
        }
        assertThat(lost).isZero();
    }

    private static long lostBesideAWriter(StoreFile file, MemorySegment bytes)
            throws InterruptedException, ExecutionException {
        PrefaultGuard prefaultGuard = new PrefaultGuard(0);
        AtomicLong taken = new AtomicLong();
        FutureTask<Void> touching =
                new FutureTask<>(() -> {
                    for (long from = 0; from < BYTES; from = taken.get()) {
                        prefaultGuard.touch(file, bytes, from, from + (256 << 10));
                    }
                    return null;
                });
        Thread.ofPlatform().start(touching);
        for (long at = 0; at < BYTES; at += 64) {
            if (at + 64 > taken.get()) {
                taken.set(prefaultGuard.take(at + 64));
            }
            bytes.set(ValueLayout.JAVA_LONG, at, -1);
        }
        taken.set(BYTES);
        touching.get();
        long lost = 0;
        for (long at = 0; at < BYTES; at += 64) {
            lost += bytes.get(ValueLayout.JAVA_LONG, at) == -1 ? 0 : 1;
        }
        return lost;
    }

    @Test
    void touch_clearsAllInFrontOfTheWriterAndNothingElse() throws IOException {
        int length = StoreFile.CALL_BYTES + 10_000;
        try (Directory directory = new DiskFileSystem().openDirectory(temp);
                StoreFile file = directory.create(SegmentFiles.name(1));
                Arena arena = Arena.ofShared()) {
            file.allocate(0, length);
            MemorySegment bytes = file.map(length, true, arena).fill((byte) 1);
            new PrefaultGuard(5000).touch(file, bytes, 100, Long.MAX_VALUE);

            assertThat(bytes.asSlice(0, 5000).toArray(ValueLayout.JAVA_BYTE)).containsOnly(1);
            assertThat(bytes.asSlice(5000).toArray(ValueLayout.JAVA_BYTE)).containsOnly(0);
            assertThat(file.size()).isEqualTo(length);
        }
    }

    @Test
    void touch_goesOnToTheEndOfALongSegment() throws IOException {
        long length = 200L << 20;
        try (Directory directory = new DiskFileSystem().openDirectory(temp);
                StoreFile file = directory.create(SegmentFiles.name(1));
                Arena arena = Arena.ofShared()) {
            file.extend(length);
            MemorySegment bytes = file.map(length, true, arena);
            assertThat(new PrefaultGuard(0).touch(file, bytes, 0, length)).isEqualTo(length);
        }
    }

    @Test
    void touch_ofASegmentThatWasClosed_doesNothing() throws IOException {
        Segment segment;
        try (AnchoredLog log = AnchoredLog.open(SimulatedFileSystem.inMemory(), LogAnchor.FIRST)) {
            log.append(1);
            segment = log.segment(0);
            segment.touch(0, 2 * segment.capacity());
        }
        assertThatCode(() -> segment.touch(0, segment.capacity())).doesNotThrowAnyException();
    }
}
