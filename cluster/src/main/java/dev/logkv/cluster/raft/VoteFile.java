package dev.logkv.cluster.raft;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.Problems;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Protects Ratis's file of a replica's term and vote. If a write of that file fails, as on a full
 * disk, Ratis replaces it with an empty one, or continues in a term that it has not stored.
 *
 * <p>So before a replica grants a vote, leads or acknowledges an entry, it creates a <i>marker</i>:
 * an empty file whose name has the term. If Ratis's file loses the term, the replica can safely
 * restart in the term after the highest marker, because it has made no promise in that term or
 * later. Thread-safe, because a marker is deleted only after a higher one is durable.
 */
final class VoteFile {
    private static final String MARKER_PREFIX = "term-";
    private static final Pattern MARKER = Pattern.compile(MARKER_PREFIX + "\\d{1,18}");
    private static final Pattern STORED_TERM = Pattern.compile("(?m)^term=(\\d{1,18})$");
    private static final long NO_TERM = -1;

    private final Path directory;

    /** The highest term whose marker this object has made durable. */
    private final AtomicLong syncedTerm = new AtomicLong(NO_TERM);

    /**
     * Creates the protection for one group's vote file.
     *
     * @param directory the group's {@code current} directory
     */
    VoteFile(Path directory) {
        this.directory = directory;
    }

    boolean exists() {
        return Files.exists(file());
    }

    /**
     * Ensures that a durable marker exists for this or a higher term. Only a new term costs I/O.
     */
    void mark(long term) throws IOException {
        if (syncedTerm.get() < term) {
            markAndSync(term);
        }
    }

    /**
     * Creates a term's marker, and deletes older markers. Unlike {@link #mark}, always fsyncs the
     * directory, which also makes Ratis's last update of the vote file durable.
     */
    void markAndSync(long term) throws IOException {
        Files.write(marker(term), new byte[0]);
        DurableFiles.sync(directory);
        syncedTerm.accumulateAndGet(term, Math::max);
        for (long marked : markedTerms()) {
            if (marked < term) {
                Files.deleteIfExists(marker(marked));
            }
        }
    }

    /**
     * Rewrites the vote file if it is incomplete, or its term is below the highest marker. The
     * group must not be running.
     *
     * @param logTerm reads the term of the log's last entry
     * @throws IOException also if the term is lost, and the marker is missing or older than the log
     */
    void repair(CheckedSupplier<Long, IOException> logTerm) throws IOException {
        long stored = storedTerm();
        long marked = markedTerms().stream().reduce(NO_TERM, Math::max);
        if (stored == NO_TERM && (marked == NO_TERM || marked < logTerm.get())) {
            throw new IOException(file() + " is incomplete, and its term is unknown");
        }
        if (stored > marked) {
            mark(stored);
        } else if (stored < marked) {
            long next = marked + 1;
            Problems.LOG.log(
                    Level.WARNING,
                    file() + " has lost the current Raft term; continuing in term " + next);
            DurableFiles.replace(file(), ("term=" + next + "\nvotedFor=\n").getBytes(ISO_8859_1));
        }
    }

    private long storedTerm() throws IOException {
        String text = Files.readString(file(), ISO_8859_1);
        Matcher term = STORED_TERM.matcher(text);
        boolean isComplete = term.find() && text.contains("votedFor=") && text.endsWith("\n");
        return isComplete ? Long.parseLong(term.group(1)) : NO_TERM;
    }

    private List<Long> markedTerms() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(path -> path.toFile().getName())
                    .filter(MARKER.asMatchPredicate())
                    .map(name -> Long.valueOf(name.substring(MARKER_PREFIX.length())))
                    .toList();
        }
    }

    private Path marker(long term) {
        return directory.resolve(MARKER_PREFIX + term);
    }

    private Path file() {
        return directory.resolve("raft-meta");
    }
}
