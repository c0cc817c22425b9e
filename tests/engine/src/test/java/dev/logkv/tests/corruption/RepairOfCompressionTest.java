package dev.logkv.tests.corruption;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.Options;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which compression a repaired store gets. */
class RepairOfCompressionTest {

    @TempDir Path root;

    @ParameterizedTest
    @CsvSource({"NONE, LZ4", "LZ4, NONE", "LZ4, ZSTD"})
    void repair_smallTableWithANewCompression_usesThatOne(Compression older, Compression newer) {
        Path store = root.resolve("store");
        Path repaired = root.resolve("repaired");
        flush(store, older, 1_000);
        flush(store, newer, 1);

        LogKV.repair(store, repaired);

        assertThat(LogKV.compressionOf(store)).isEqualTo(newer);
        assertThat(LogKV.compressionOf(repaired)).isEqualTo(newer);
    }

    private static void flush(Path store, Compression compression, int entries) {
        try (LogKV db = LogKV.open(store, Options.builder().compression(compression).build())) {
            for (int i = 0; i < entries; i++) {
                db.put(bytes("key" + i), bytes("value" + i));
            }
            db.flush();
        }
    }
}
