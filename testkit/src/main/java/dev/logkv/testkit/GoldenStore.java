package dev.logkv.testkit;

import dev.logkv.LogKV;
import dev.logkv.Verification;
import dev.logkv.engine.fs.DiskFileSystem;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.engine.task.ThreadScheduler;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** A store that a release has written, unpacked, beside what it has to hold. */
public final class GoldenStore {

    /** Tests run in the directory of their module. */
    private static final Path ARCHIVES = Path.of("..", "engine-tests/src/test/resources/golden");

    /** All that ages is gone then. */
    private static final Duration AN_AGE = Duration.ofDays(101 * 365);

    private final GoldenKind kind;
    private final Path directory;
    private final VirtualClock clock;
    private final GoldenHistory history;

    private GoldenStore(GoldenKind kind, Path directory, Instant packed) {
        this.kind = kind;
        this.directory = directory;
        this.clock = new VirtualClock(packed.toEpochMilli() + 1);
        this.history = new GoldenHistory(kind.seed);
        history.run(kind.steps, null);
    }

    /** Returns the archives of a kind, one of each release. */
    public static List<Path> archives(GoldenKind kind) throws IOException {
        String end = "-" + kind.name().toLowerCase(Locale.ROOT) + ".zip";
        try (Stream<Path> files = Files.list(ARCHIVES)) {
            return files.filter(file -> file.toString().endsWith(end)).sorted().toList();
        }
    }

    /** Unpacks a store into a directory that is not there yet. */
    public static GoldenStore unpack(GoldenKind kind, Path archive, Path directory)
            throws IOException {
        Files.createDirectory(directory);
        try (ZipFile zip = new ZipFile(archive.toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                try (InputStream in = zip.getInputStream(entry)) {
                    Files.copy(in, directory.resolve(entry.getName()));
                }
            }
            String packed = Objects.requireNonNull(zip.getComment(), "the moment of packing");
            return new GoldenStore(kind, directory, Instant.parse(packed));
        }
    }

    /** Opens it at the moment at which it was packed, or as much later as was asked for. */
    public LogKV open() {
        Environment environment =
                new Environment(
                        new DiskFileSystem(),
                        new ThreadScheduler("logkv-golden-"),
                        clock,
                        new SecureRandom(),
                        Arena::allocate);
        return StoreOpener.open(environment, directory, kind.options());
    }

    /**
     * Compares all that an open store holds.
     *
     * @throws AssertionError at the first difference
     */
    public void check(LogKV store) {
        history.model.check(store);
    }

    /** Lets so much time pass that everything is gone that expires at all. */
    public void age() {
        clock.advance(AN_AGE.toMillis());
        history.model.age();
    }

    /**
     * Reads it, writes to it, merges it and lets it age, and compares all that it holds each time.
     *
     * @throws AssertionError at the first difference
     */
    public void checkLife() {
        checkSound();
        try (LogKV store = open()) {
            check(store);
            history.run(300, store);
            clock.advance(1_000); // for what has a short life
            check(store);
            store.compact();
            check(store);
        }
        checkSound();
        try (LogKV store = open()) {
            check(store);
            age();
            check(store);
            store.compact();
            check(store);
        }
        checkSound();
    }

    private void checkSound() {
        Verification found = LogKV.verify(directory);
        if (!found.isSound()) {
            throw new AssertionError(directory + ": " + found.problems());
        }
    }
}
