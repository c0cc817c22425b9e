package dev.logkv.tests.api;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.Options;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * A child program that writes a value or batch at or above the size limit and prints the outcome.
 */
final class HugeValue {

    private static final byte[] KEY = {'k'};

    private HugeValue() {}

    public static void main(String[] args) {
        try (LogKV store = LogKV.open(Path.of(args[1]), options(args[0]))) {
            System.out.println(attempt(args[0], store));
        }
    }

    /** With Zstandard, the value is not separated, so that it becomes a block of a table. */
    private static Options options(String what) {
        return what.endsWith("zstd")
                ? Options.builder().compression(Compression.ZSTD).valueSeparationBytes(0).build()
                : Options.defaults();
    }

    private static String attempt(String what, LogKV store) {
        try {
            switch (what) {
                case "value-beyond" -> store.put(KEY, new byte[LogKV.VALUE_BYTES_MAX + 1]);
                case "value-limit", "value-limit-zstd" -> {
                    byte[] value = new byte[LogKV.VALUE_BYTES_MAX];
                    value[value.length - 1] = 1;
                    store.put(KEY, value);
                    if (what.endsWith("zstd")) {
                        store.put(new byte[] {'z'}, new byte[100]);
                        store.compact();
                    }
                    return Arrays.equals(store.get(KEY), value) ? "stored" : "not the same";
                }
                case "batch-beyond" -> {
                    byte[] half = new byte[LogKV.BATCH_BYTES_MAX / 2];
                    store.write(batch -> batch.put(KEY, half).put(KEY, half));
                }
                default -> throw new IllegalStateException(what);
            }
            return "was not refused";
        } catch (IllegalArgumentException e) {
            return store.get(KEY) == null ? String.valueOf(e.getMessage()) : "was written";
        }
    }
}
