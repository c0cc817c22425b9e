package dev.logkv.engine.table.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Compression;
import org.junit.jupiter.api.Test;

/** Relies on the engine's test class path having no compressor. */
class CompressorsTest {

    @Test
    void none_needsNothing() {
        assertThat(Compressors.of(Compression.NONE)).isNull();
        assertThat(Compressors.forReading((byte) 0, "000000000001.table")).isNull();
    }

    @Test
    void zstd_withoutItsModule_isRefusedWithWhatToDo() {
        assertThatThrownBy(() -> Compressors.of(Compression.ZSTD))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage(
                        "the options ask for ZSTD compression: add dev.logkv:logkv-zstd to the"
                                + " class path or module path. If a fat jar contains it, merge the"
                                + " modules' files META-INF/services/dev.logkv.engine.base.compression.BlockCompressor");
    }

    @Test
    void table_ofAnUnknownAlgorithm_isRefused() {
        assertThatThrownBy(() -> Compressors.forReading((byte) 77, "000000000001.table"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("000000000001.table is compressed")
                .hasMessageContaining("algorithm 77");
    }
}
