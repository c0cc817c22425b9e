package dev.logkv.benchmarks.workload;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The entries on which {@link DataSetRun} compares speed and size. */
interface DataSet {

    /** A key and its value. */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and engines take arrays
    record Row(byte[] key, byte[] value) {
        Row(String key, String value) {
            this(key.getBytes(StandardCharsets.UTF_8), value.getBytes(StandardCharsets.UTF_8));
        }
    }

    String name();

    /** Returns at most the plan's number of entries, with distinct keys, in insertion order. */
    List<Row> rows(Plan plan) throws IOException;
}
