package dev.logkv.benchmarks.speed;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Counts the bytes of the entries in nodes' Raft logs, even after a purge. Not thread-safe. */
final class RaftLogs {

    /** The group is the segment's first index, which its name keeps when it is closed. */
    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-\\d+)?");

    private static final int ATTEMPTS = 5;

    private final Map<Path, Integer> lengths = new HashMap<>();

    /** Reads a node's segments. It must be called between the closing of one and its purge. */
    void observe(Path node) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                read(node);
                return;
            } catch (NoSuchFileException renamedOrDeleted) {
                if (attempt == ATTEMPTS) {
                    throw renamedOrDeleted;
                }
            }
        }
    }

    /** Returns the bytes of all segments that were observed, and throws if there is none. */
    long bytes() throws IOException {
        if (lengths.isEmpty()) {
            throw new IOException("no file of a node matches " + SEGMENT);
        }
        return lengths.values().stream().mapToLong(Integer::longValue).sum();
    }

    private void read(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            for (Path child : children.toList()) {
                Matcher name = SEGMENT.matcher(child.getFileName().toString());
                if (name.matches()) {
                    lengths.merge(child.resolveSibling(name.group(1)), length(child), Math::max);
                } else if (Files.isDirectory(child)) {
                    read(child);
                }
            }
        }
    }

    /** An open segment is preallocated with zeros. */
    private static int length(Path segment) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        int length = bytes.length;
        while (length > 0 && bytes[length - 1] == 0) {
            length--;
        }
        return length;
    }
}
