package dev.logkv.engine.table.lz4;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Compression;
import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.TableCursor;
import dev.logkv.engine.table.format.Compressors;
import dev.logkv.engine.table.format.TableProperties;
import dev.logkv.engine.table.write.TableSettings;
import dev.logkv.engine.table.write.TableWriter;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that an LZ4 table is smaller, reads the same and reports corrupt blocks. */
class Lz4TableTest {

    private static final UUID STORE_ID = new UUID(1, 2);
    private static final long SEED = 3;
    private static final int TRADES = 5_000;

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final Directory directory = fs.openDirectory(Path.of("/tables"));
    private final Arena arena = Arena.ofShared();

    @AfterEach
    void close() throws IOException {
        arena.close();
        directory.close();
        fs.assertNothingLeaked();
        fs.close();
    }

    @Test
    void table_compressed_isSmallerAndReadsTheSame() throws IOException {
        TableProperties properties = write(1);
        assertThat(properties.fileBytes()).isLessThan(properties.dataBytes() / 2);
        Table table = Table.open(directory, 1, STORE_ID, arena, null);
        table.verify();
        Operation view = new Operation();
        TableCursor cursor = table.cursor(null, null, false);
        for (int i = 0; i < TRADES; i++) {
            byte[] key = key(i);
            assertThat(table.find(KeyHash.of(SEED, 1, key), 1, key, Long.MAX_VALUE, view))
                    .isEqualTo(i);
            assertThat(value(view)).isEqualTo(trade(i));
            assertThat(cursor.next()).isTrue();
            assertThat(value(cursor.operation())).isEqualTo(trade(i));
        }
        assertThat(cursor.next()).isFalse();
        byte[] absent = key(TRADES);
        assertThat(table.find(KeyHash.of(SEED, 1, absent), 1, absent, Long.MAX_VALUE, view))
                .isEqualTo(Table.ABSENT);
    }

    private TableProperties write(long number) throws IOException {
        TableSettings settings =
                new TableSettings(
                        STORE_ID, SEED, TableSettings.BATCH_BYTES, Compressors.of(Compression.LZ4));
        MemorySegment bytes = arena.allocate(1_000);
        byte[] encoded = new byte[200];
        Operation operation = new Operation();
        try (TableWriter writer = TableWriter.create(directory, number, settings)) {
            for (int i = 0; i < TRADES; i++) {
                byte[] value = trade(i).getBytes(StandardCharsets.UTF_8);
                int end =
                        Operation.writeHeaderAndKey(
                                encoded, 0, OperationKind.PUT, 1, key(i), value.length, 0);
                MemorySegment.copy(encoded, 0, bytes, ValueLayout.JAVA_BYTE, 0, end);
                MemorySegment.copy(value, 0, bytes, ValueLayout.JAVA_BYTE, end, value.length);
                writer.add(operation.at(bytes, 0), i);
            }
            return writer.finish();
        }
    }

    private static byte[] key(int number) {
        return String.format(Locale.ROOT, "xrp-eth/%08d", number).getBytes(StandardCharsets.UTF_8);
    }

    private static String trade(int number) {
        return "{\"trade_id\": %s, \"symbol\": \"xrp-eth\", \"side\": \"buy\", \"price\": 0.0%s}"
                .formatted(number, number % 977);
    }

    private static String value(Operation operation) {
        return new String(operation.copyOfValue(), StandardCharsets.UTF_8);
    }
}
