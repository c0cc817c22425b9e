package dev.logkv.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * How many sources a reader has to open to follow a put and a get: those that ARCHITECTURE.md
 * lists, no more and no others.
 */
class SourcePathsTest {

    private static final int PUT_MAX = 14;
    private static final int GET_MAX = 23;

    /** So many puts and gets come first, because the store measures the first 64 of a thread. */
    private static final int BEFORE = 80;

    @TempDir private Path temp;

    @Test
    void putAndGet_passTheSourcesThatAreWrittenDown() throws Exception {
        Object paths =
                new TracedStore()
                        .loadClass(Script.class.getName())
                        .getMethod("run", Path.class)
                        .invoke(null, temp.resolve("store"));

        Set<?>[] traced = (Set<?>[]) paths;
        assertThat(traced[0]).isEqualTo(listed("A put")).hasSizeLessThanOrEqualTo(PUT_MAX);
        assertThat(traced[1]).isEqualTo(listed("A get")).hasSizeLessThanOrEqualTo(GET_MAX);
    }

    /** Returns what the page lists behind "Sources of", up to the end of the paragraph. */
    private static Set<String> listed(String what) throws IOException {
        String page =
                Files.readString(Path.of(System.getProperty("logkv.root"), "ARCHITECTURE.md"));
        Matcher list =
                Pattern.compile("### " + what + ", .*?\\RSources: (.*?)\\R\\R", Pattern.DOTALL)
                        .matcher(page);
        assertThat(list.find()).as("the page lists the sources of: %s", what).isTrue();
        Set<String> sources = new TreeSet<>();
        Pattern.compile("`(\\w+/\\w+)`")
                .matcher(list.group(1))
                .results()
                .forEach(source -> sources.add(source.group(1)));
        return sources;
    }

    /** Runs in the store that is traced. */
    public static final class Script {

        private Script() {}

        /** A value of 100 bytes is put, and one is read that is in a table. */
        public static Set<?>[] run(Path path) {
            byte[] value = new byte[100];
            byte[] first = new byte[16];
            byte[] second = {1};
            byte[] third = {2};
            try (LogKV db = LogKV.open(path)) {
                for (int i = 0; i < BEFORE; i++) {
                    db.put(first, value);
                }
                Set<String> put = TracedStore.of(() -> db.put(second, value));
                db.put(third, value);
                db.flush();
                for (int i = 0; i < BEFORE; i++) {
                    db.get(second); // the first read of a block checks it
                }
                return new Set<?>[] {put, TracedStore.of(() -> db.get(second))};
            }
        }
    }
}
