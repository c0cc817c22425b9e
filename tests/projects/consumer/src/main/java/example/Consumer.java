package example;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.Options;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;

/** Fills a store using the given table compression, reopens it and reads it back. */
public final class Consumer {

    private static final int ENTRIES = 10_000;

    private Consumer() {}

    public static void main(String[] args) {
        Path directory = Path.of(args[0]);
        Compression compression = Compression.valueOf(args[1]);
        try (LogKV db = LogKV.open(directory, Options.builder().compression(compression).build())) {
            for (int i = 0; i < ENTRIES; i++) {
                db.put(key(i), value(i));
            }
            db.flush();
        }
        int found = 0;
        try (LogKV db = LogKV.open(directory)) {
            for (int i = 0; i < ENTRIES; i++) {
                found += Arrays.equals(db.get(key(i)), value(i)) ? 1 : 0;
            }
        }
        String place = LogKV.class.getModule().isNamed() ? "module path" : "class path";
        System.out.println(found + " entries, " + compression + ", " + place);
    }

    private static byte[] key(int i) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
    }

    private static byte[] value(int i) {
        return ("value of " + i + " ").repeat(8).getBytes(StandardCharsets.UTF_8);
    }
}
