package dev.logkv.testkit.golden;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Verification;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.task.ThreadScheduler;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.VirtualClock;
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

/**
 * A store written by an earlier release, unpacked for compatibility tests, with its expected
 * contents.
 */
public final class GoldenStore {

    private static final Path ARCHIVES =
            Path.of(
                    System.getProperty("logkv.root", "."),
                    "tests/engine/src/test/resources/golden");

    /** Long enough for every entry with a time to live to expire. */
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
        history.putRecords(kind.records(), null);
        history.run(kind.steps, null);
    }

    /** Returns the archives of one kind, one per release. */
    public static List<Path> archives(GoldenKind kind) throws IOException {
        String end = "-" + kind.name().toLowerCase(Locale.ROOT) + ".zip";
        try (Stream<Path> files = Files.list(ARCHIVES)) {
            return files.filter(file -> file.toString().endsWith(end)).sorted().toList();
        }
    }

    /** Unpacks a store into a new directory. */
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

    /** Opens the store on a virtual clock that starts at the time it was archived. */
    public LogKV open() {
        return open(kind.options());
    }

    private LogKV open(Options options) {
        Environment environment =
                new Environment(
                        new DiskFileSystem(),
                        new ThreadScheduler("logkv-golden-"),
                        clock,
                        new SecureRandom(),
                        Arena::allocate);
        return StoreOpener.open(environment, directory, options);
    }

    /**
     * Compares the full contents of an open store with the model.
     *
     * @throws AssertionError at the first difference
     */
    public void check(LogKV store) {
        history.model.check(store);
    }

    /** Advances the clock until every entry with a time to live has expired. */
    public void age() {
        clock.advance(AN_AGE.toMillis());
        history.model.age();
    }

    /**
     * Reads, writes, compacts and ages the store, comparing it with the model after each step.
     *
     * @throws AssertionError at the first difference
     */
    public void checkLife() {
        checkSound();
        try (LogKV store = open()) {
            check(store);
            history.run(300, store);
            clock.advance(1_000); // expires the short-lived entries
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

    /**
     * Compacts the store with a compression, and compares it with the model.
     *
     * @throws AssertionError at the first difference
     */
    public void convert(Compression compression) {
        try (LogKV store = open(Compressed.with(kind.options(), compression))) {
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
