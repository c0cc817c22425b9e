package dev.logkv.cli.command;

import dev.logkv.Compression;
import dev.logkv.Event;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.cli.console.KeyText;
import dev.logkv.engine.tool.EngineTools;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Opens stores on disk for the duration of one command, and prints their events to a stream. */
public final class DiskStores implements Stores {

    private final Options.Builder options;
    private final Consumer<String> news;

    /** The compression for new tables, or null to keep each store's current compression. */
    private final @Nullable Compression chosen;

    /**
     * Creates a source of stores.
     *
     * @param options used to open them; the event listener and the compression are overridden
     */
    public DiskStores(Options.Builder options, PrintStream news) {
        this(
                options,
                (String message) -> news.print("logkv: " + KeyText.onOneLine(message) + "\n"));
    }

    /** Creates a source of stores that passes its messages to a consumer, unescaped. */
    public DiskStores(Options.Builder options, Consumer<String> news) {
        this(options, news, null);
    }

    private DiskStores(
            Options.Builder options, Consumer<String> news, @Nullable Compression chosen) {
        this.options = options.eventListener(this::tell);
        this.news = news;
        this.chosen = chosen;
    }

    @Override
    public Stores withCompression(Compression compression) {
        return new DiskStores(options, news, compression);
    }

    @Override
    public Session open(Path directory) {
        checkIsNoFile(directory);
        NodeLayout.checkWritable(directory);
        Compression compression = chosen != null ? chosen : Compression.AUTO;
        LogKV db = LogKV.open(directory, options.compression(compression).build());
        return chosen != null ? new FlushedOnClose(db) : new Opened(db);
    }

    private static void checkIsNoFile(Path directory) {
        if (Files.exists(directory) && !Files.isDirectory(directory)) {
            throw CommandFailure.unusable(directory + " is a file, not the directory of a store");
        }
    }

    @Override
    public Session openExisting(Path directory) {
        checkHoldsStore(directory);
        return open(directory);
    }

    /**
     * {@inheritDoc}
     *
     * <p>If a writer has the store open, prints the time of the state that is read.
     */
    @Override
    public Session openToRead(Path directory) {
        checkHoldsStore(directory);
        LogKV db = LogKV.openReadOnly(directory, options.build());
        Instant opened = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        String writer = writerOf(directory);
        if (writer != null) {
            news.accept("as of %s; the store is open in %s".formatted(opened, writer));
        }
        return new OpenedToRead(db);
    }

    private static @Nullable String writerOf(Path directory) {
        try {
            return EngineTools.writerOf(directory);
        } catch (IOException e) {
            return null; // no permission to check
        }
    }

    /**
     * Checks that a directory contains a store.
     *
     * @throws CommandFailure if it does not
     * @throws LogKVException.Io if the store is missing because an in-place repair was interrupted
     */
    public static void checkHoldsStore(Path directory) {
        checkIsNoFile(directory);
        if (!holdsStore(directory)) {
            if (!Files.exists(directory)) {
                askEngine(directory);
            }
            throw CommandFailure.unusable(
                    "there is no store in " + directory + "; " + advice(directory));
        }
    }

    private static String advice(Path withoutStore) {
        try {
            return EngineTools.describeOtherDatabase(withoutStore, fileNames(withoutStore))
                    .orElse("'logkv put' and 'logkv import' create one");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Throws if the directory is missing because an in-place repair renamed it and was then
     * interrupted. The engine detects that case.
     */
    private static void askEngine(Path missing) {
        try {
            LogKV.verify(missing);
        } catch (IllegalArgumentException noStore) {
            // The caller reports this, with advice.
        } catch (LogKVException.Io unknown) {
            // Unwrap an I/O error, so that the message does not mention a verification that the
            // user did not ask for. The exception for an interrupted repair has no cause, and is
            // rethrown as is.
            throw unknown.getCause() instanceof IOException cause
                    ? new UncheckedIOException(cause)
                    : unknown;
        }
    }

    /** Prints an event, except for faults, which the engine logs itself. */
    private void tell(Event event) {
        if (!event.isFault()) {
            news.accept(event.message());
        }
    }

    /**
     * Returns whether a directory has any file of a store. If other files of the store are missing,
     * the engine reports that on opening.
     */
    public static boolean holdsStore(Path directory) {
        return fileNames(directory).stream().anyMatch(EngineTools::isStoreFile);
    }

    /** Returns whether a directory has a store whose creation or restore has finished. */
    public static boolean holdsFinishedStore(Path directory) {
        return fileNames(directory).stream().anyMatch(EngineTools::isManifest);
    }

    private static List<String> fileNames(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record OpenedToRead(LogKV db) implements Session {

        @Override
        public boolean isReadOnly() {
            return true;
        }

        @Override
        public void close() {
            db.close();
        }
    }

    /**
     * A session that flushes on close, so that later commands see the newly chosen compression. A
     * store records its compression only in its tables.
     */
    private record FlushedOnClose(LogKV db) implements Session {

        @Override
        public void close() {
            try (db) {
                if (db.stats().readOnlyReason().isEmpty()) {
                    db.flush();
                }
            }
        }
    }

    private record Opened(LogKV db) implements Session {

        @Override
        public void close() {
            db.close();
        }
    }
}
