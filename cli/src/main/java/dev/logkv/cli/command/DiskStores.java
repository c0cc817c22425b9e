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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stores on disk, opened for one command and closed after it. News of theirs go to a stream. */
public final class DiskStores implements Stores {

    private final Options.Builder options;
    private final PrintStream news;

    /**
     * @param options what the stores are opened with, but for the listener and the compression
     */
    public DiskStores(Options.Builder options, PrintStream news) {
        this.options = options.eventListener(this::tell);
        this.news = news;
    }

    @Override
    public Session open(Path directory) {
        checkIsNoFile(directory);
        return new Opened(
                LogKV.open(directory, options.compression(compression(directory)).build()));
    }

    /** What a command writes into tables is compressed as they are. */
    private static Compression compression(Path directory) {
        if (!holdsStore(directory)) {
            return Compression.NONE;
        }
        try {
            return EngineTools.compressionOf(directory);
        } catch (IOException e) {
            return Compression.NONE; // the store cannot be opened either, which says why
        }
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
     * <p>If a process writes to it, says so, and as of when it is read.
     */
    @Override
    public Session openToRead(Path directory) {
        checkHoldsStore(directory);
        LogKV db = LogKV.openReadOnly(directory, options.build());
        Instant opened = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        String writer = writerOf(directory);
        if (writer != null) {
            say("as of %s; the store is open in %s".formatted(opened, writer));
        }
        return new OpenedToRead(db);
    }

    private static @Nullable String writerOf(Path directory) {
        try {
            return EngineTools.writerOf(directory);
        } catch (IOException e) {
            return null; // not allowed to look
        }
    }

    /**
     * Says that there is no store in a directory if there is none.
     *
     * @throws CommandFailure then
     * @throws LogKVException.Io if it is missing because a repair in place was interrupted
     */
    public static void checkHoldsStore(Path directory) {
        checkIsNoFile(directory);
        if (!holdsStore(directory)) {
            if (!Files.exists(directory)) {
                askEngine(directory);
            }
            throw CommandFailure.unusable(
                    "there is no store in "
                            + directory
                            + "; "
                            + EngineTools.describeOtherDatabase(fileNames(directory))
                                    .orElse("'logkv put' and 'logkv import' create one"));
        }
    }

    /** By which names an interrupted repair has left the store, the engine knows. */
    private static void askEngine(Path missing) {
        try {
            LogKV.verify(missing);
        } catch (IllegalArgumentException noStore) {
            // Said by the caller, with what to do about it.
        } catch (LogKVException.Io unknown) {
            // Nobody wants to verify it; or a repair was interrupted, which has no cause.
            throw unknown.getCause() instanceof IOException cause
                    ? new UncheckedIOException(cause)
                    : unknown;
        }
    }

    private void say(String message) {
        news.println("logkv: " + KeyText.onOneLine(message));
    }

    /** Faults are logged by the engine itself. */
    private void tell(Event event) {
        if (!event.isFault()) {
            say(event.message());
        }
    }

    /** Whether there is any file of a store: one that lacks others is for the engine to judge. */
    public static boolean holdsStore(Path directory) {
        return fileNames(directory).stream().anyMatch(EngineTools::isStoreFile);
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

    private record Opened(LogKV db) implements Session {

        @Override
        public void close() {
            db.close();
        }
    }
}
