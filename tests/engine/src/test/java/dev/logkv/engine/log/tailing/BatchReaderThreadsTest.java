package dev.logkv.engine.log.tailing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.retention.Hold;
import dev.logkv.engine.log.retention.Holds;
import dev.logkv.engine.store.StoreAccess;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tails the log on a real disk while several threads write. Each thread's batches must arrive once
 * and in order.
 */
@Tag("slow")
class BatchReaderThreadsTest {

    private static final int WRITERS = 3;
    private static final int BATCHES = 4_000;

    @TempDir private Path temp;

    private static void write(LogKV db, int writer) {
        for (int i = 0; i < BATCHES; i++) {
            byte[] value =
                    ByteBuffer.allocate(8 + i % 500)
                            .order(ByteOrder.nativeOrder())
                            .putInt(i)
                            .array();
            db.put(
                    new byte[] {(byte) writer},
                    value,
                    i % 50 == 0 ? Durability.SYNC : Durability.BUFFERED);
        }
    }

    @Test
    void next_whileThreadsWrite_givesEveryBatchOfEachInOrder() throws Exception {
        Options options = Options.builder().segmentBytes(64 << 10).build();
        try (LogKV db = LogKV.open(temp, options);
                Directory directory = new DiskFileSystem().openDirectory(temp);
                ExecutorService threads = Executors.newFixedThreadPool(WRITERS)) {
            Hold hold = StoreAccess.holdOnLog(db, "reader");
            Holds holds = new Holds(directory);
            holds.put(hold);
            List<Future<?>> writing = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                int writer = i;
                writing.add(threads.submit(() -> write(db, writer)));
            }
            try (BatchReader reader =
                    BatchReader.open(LogFiles.of(directory), hold.storeId(), hold.from())) {
                read(reader, holds);
            }
            for (Future<?> done : writing) {
                done.get();
            }
            assertThat(db.stats().sequence()).isEqualTo(WRITERS * BATCHES);
        }
    }

    /**
     * Reads all batches. This terminates because they are durable within a second of the last
     * write.
     */
    private static void read(BatchReader reader, Holds holds) throws IOException {
        int[] next = new int[WRITERS];
        Operation operation = new Operation();
        for (long sequence = 1; sequence <= WRITERS * BATCHES; ) {
            if (!reader.next()) {
                holds.put(
                        Objects.requireNonNull(holds.read("reader")).movedTo(reader.position(), 0));
                continue;
            }
            assertThat(reader.firstSequence()).isEqualTo(sequence++);
            operation.at(reader.bytes(), reader.operationsFrom());
            int writer = reader.bytes().get(ValueLayout.JAVA_BYTE, operation.keyOffset());
            int count = reader.bytes().get(ValueLayout.JAVA_INT_UNALIGNED, operation.valueOffset());
            assertThat(count).isEqualTo(next[writer]++);
        }
    }
}
