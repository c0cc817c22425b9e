package dev.logkv.server.limits;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** The tests of one class share a {@link SmallHeapServer}, so what one leaks burdens the next. */
abstract class SmallHeapSuite {
    static final String MEGABYTE = "x".repeat(1 << 20);

    static SmallHeapServer server;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        server = new SmallHeapServer(directory);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void beginTest() {
        server.beginTest();
    }

    @AfterEach
    void endTest() {
        server.endTest();
    }

    /** Returns a request of some words followed by consecutive numbers. */
    static Object[] numbered(String words, int from, int count) {
        return Stream.concat(
                        Stream.of(words.split(" ")), IntStream.range(from, from + count).boxed())
                .toArray();
    }
}
