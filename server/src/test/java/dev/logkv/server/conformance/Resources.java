package dev.logkv.server.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/** Reads the text files of tests. */
public final class Resources {
    private Resources() {}

    static List<String> lines(String name) {
        return lines(Resources.class, name);
    }

    /** Returns the lines that are neither empty nor comments. */
    public static List<String> lines(Class<?> neighbor, String name) {
        return text(neighbor, name)
                .lines()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    public static String text(Class<?> neighbor, String name) {
        try (InputStream in = neighbor.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
