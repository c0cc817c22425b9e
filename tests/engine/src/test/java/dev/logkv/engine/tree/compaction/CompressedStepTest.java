package dev.logkv.engine.tree.compaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.table.ZeroRuns;
import dev.logkv.engine.table.write.TableSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests which blocks a compaction compresses, and on which threads. */
final class CompressedStepTest {

    private static final int KEYS = 8_000;
    private static final int VALUE_BYTES = 200;

    private final AtomicInteger compressions = new AtomicInteger();
    private final SortedMap<Integer, byte[]> model = new TreeMap<>();
    private long sequence;

    @Test
    void flush_withHelpers_writesTheSameTable() throws IOException {
        long alone = flushedBytes(ignored -> {});
        AtomicInteger helped = new AtomicInteger();
        Executor atOnce =
                action -> {
                    int before = compressions.get();
                    action.run();
                    helped.addAndGet(compressions.get() - before);
                };
        assertThat(flushedBytes(atOnce)).isEqualTo(alone);
        assertThat(helped).hasPositiveValue();
        try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
            assertThat(flushedBytes(threads)).isEqualTo(alone);
        }
    }

    private long flushedBytes(Executor helpers) throws IOException {
        sequence = 0;
        try (TreeFixture tree = tree(helpers)) {
            flush(tree, IntStream.range(0, KEYS));
            assertContent(tree);
            return bytes(tree);
        }
    }

    private TreeFixture tree(Executor helpers) {
        TableSettings settings = new TableSettings(TreeFixture.STORE_ID, 42, 4_096, new Counting());
        return new TreeFixture(2, 1, 8 << 20, settings.helpedBy(helpers));
    }

    private void flush(TreeFixture tree, IntStream keys) throws IOException {
        Source source = new Source();
        keys.forEach(key -> {
            byte[] value = ByteBuffer.allocate(VALUE_BYTES).putLong(++sequence).array();
            model.put(key, value);
            source.add(Written.put(place(key), sequence, value));
        });
        var ignored = tree.flush(source, new long[] {sequence}, 0);
    }

    private void assertContent(TreeFixture tree) {
        List<byte[]> values = new ArrayList<>();
        tree.allTables()
                .forEach(meta -> {
                    var table = tree.table(meta.number());
                    table.verify();
                    for (var cursor = table.cursor(null, null, false); cursor.next(); ) {
                        values.add(Written.of(cursor.operation(), cursor.sequence()).value());
                    }
                });
        assertThat(Arrays.deepEquals(values.toArray(), model.values().toArray())).isTrue();
    }

    private static long bytes(TreeFixture tree) {
        return tree.allTables().mapToLong(table -> table.properties().fileBytes()).sum();
    }

    private static BucketKey place(int key) {
        return new BucketKey(0, String.format(Locale.ROOT, "%06d", key).getBytes(UTF_8));
    }

    private final class Counting implements BlockCompressor {
        private final ZeroRuns inner = new ZeroRuns();

        @Override
        public byte id() {
            return inner.id();
        }

        @Override
        public int compress(byte[] source, int sourceBytes, byte[] target) {
            compressions.incrementAndGet();
            return inner.compress(source, sourceBytes, target);
        }

        @Override
        public void decompress(byte[] source, int sourceBytes, byte[] target, int targetBytes) {
            inner.decompress(source, sourceBytes, target, targetBytes);
        }
    }
}
