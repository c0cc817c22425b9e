package dev.logkv.engine.table;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** The golden files with the contents of {@link SmallTable}, in batches of 256 bytes. */
enum SampleTable {
    V1("table-v1.table"),

    /** Compressed as the releases before format version 2 did. */
    V1_LZ4("table-v1-lz4.table"),

    V2_LZ4("table-v2.table"),

    V3_ZSTD("table-v3.table"),

    V4("table-v4.table"),

    V4_LZ4("table-v4-lz4.table"),
    V5("table-v5.table"),
    V5_LZ4("table-v5-lz4.table"),
    V5_ZSTD("table-v5-zstd.table"),

    /** Shows the packed bytes, most of which {@link ZeroRuns} leaves as they are. */
    V2_ZERO_RUNS("table-v2-zero-runs.table");

    private final String file;

    SampleTable(String file) {
        this.file = file;
    }

    byte[] bytes() {
        try (InputStream in =
                requireNonNull(SampleTable.class.getResourceAsStream("/golden/" + file))) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
