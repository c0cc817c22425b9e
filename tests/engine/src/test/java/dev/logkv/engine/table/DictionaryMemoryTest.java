package dev.logkv.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.engine.base.cache.CompressorMemory;
import dev.logkv.engine.base.cache.ReadResources;
import dev.logkv.engine.base.cache.Residency;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.table.format.TableFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAccumulator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the bound on Zstandard's native memory, with many tables and many readers. */
@Tag("slow")
@Tag("portable")
final class DictionaryMemoryTest {

    private static final int TABLES = 2_000;
    private static final int THREADS = 10_000;
    private static final long BUDGET = 4 << 20;

    /** A context and a dictionary, which each running reader may hold. */
    private static final long READER_BYTES = 160 << 10;

    @Test
    void gets_byVirtualThreadsInManyTables_stayWithinTheBudgetWhileTablesClose(@TempDir Path path)
            throws Exception {
        CompressorMemory.trim();
        long before = CompressorMemory.bytes();
        LongAccumulator most = new LongAccumulator(Math::max, 0);
        ReadResources shared = new ReadResources(Long.MAX_VALUE, 0);
        try (Directory directory = new DiskFileSystem().openDirectory(path);
                Arena arena = Arena.ofShared()) {
            Residency residency = Residency.open(directory, shared, BUDGET);
            List<Table> tables = open(path, residency, arena);
            List<Entry> entries = RecordTable.entries();
            List<Future<?>> readers = new ArrayList<>();
            try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                SplittableRandom random = new SplittableRandom(1);
                for (int i = 0; i < THREADS; i++) {
                    Table table = tables.get(random.nextInt(TABLES));
                    Entry entry = entries.get(random.nextInt(entries.size()));
                    readers.add(threads.submit(() -> read(table, entry, shared, most)));
                    if (i % 100 == 0) {
                        table.close(); // frees its dictionary, but leaves the bytes readable
                    }
                }
            }
            for (Future<?> reader : readers) {
                reader.get();
            }
            tables.forEach(Table::close);
            residency.close();
        }

        long cores = Runtime.getRuntime().availableProcessors();
        assertThat(most.get() - before)
                .isBetween(BUDGET / 8, BUDGET / 4 + 4 * cores * READER_BYTES);
        assertThat(CompressorMemory.bytes()).isEqualTo(before);
    }

    private static void read(Table table, Entry entry, ReadResources shared, LongAccumulator most) {
        assertThat(TableFixture.find(table, entry.place(), Long.MAX_VALUE)).contains(entry);
        most.accumulate(shared.stats().compressorBytes());
    }

    /** Opens one file many times. Each table loads its own dictionary. */
    private static List<Table> open(Path path, Residency residency, Arena arena)
            throws IOException {
        String name = TableFiles.name(RecordTable.NUMBER);
        Path file = Files.write(path.resolve(name), RecordTable.golden());
        MemorySegment bytes;
        try (FileChannel channel = FileChannel.open(file)) {
            bytes = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
        }
        List<Table> tables = new ArrayList<>();
        for (int i = 0; i < TABLES; i++) {
            tables.add(Table.of(bytes, name, RecordTable.NUMBER, null, residency));
        }
        return tables;
    }
}
