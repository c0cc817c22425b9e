package dev.logkv.cli.serve;

import dev.logkv.cli.command.Directories;
import dev.logkv.engine.tool.EngineTools;
import dev.logkv.server.rdb.RdbFile;
import dev.logkv.server.rdb.RdbServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The content of the file that identifies the files in Redis's directory, and the server that LogKV
 * has replaced. See docs/format/rdb.md.
 */
record Receipt(List<String> lines) {
    /** Precedes the identities of LogKV's own files. */
    private static final String OWN = "logkv ";

    private static final String EMPTY = "empty";

    static Receipt read(Path file) throws IOException {
        return new Receipt(Files.exists(file) ? Files.readAllLines(file) : List.of());
    }

    /** Returns a receipt for the files of a server, by their {@link RedisFiles#identity}. */
    static Receipt of(RdbServer server, List<String> identities) {
        var lines = new ArrayList<>(identities);
        if (server.isKnown()) {
            lines.add(server.toProperty().name() + " " + server.version());
        }
        return new Receipt(lines);
    }

    /** Returns the receipt with LogKV's own files in place of all others. */
    Receipt withOwn(List<String> identities) {
        return of(
                server(),
                Stream.concat(
                                identities.stream().map(identity -> OWN + identity),
                                Stream.of(EMPTY).filter(_ -> beganEmpty()))
                        .toList());
    }

    /** Returns whether the store was not loaded from any file. */
    boolean beganEmpty() {
        return lines.isEmpty() || lines.contains(EMPTY);
    }

    RdbServer server() {
        return lines.stream()
                .map(line -> line.split(" ", 2))
                .filter(words -> words.length == 2)
                .flatMap(words ->
                        Stream.ofNullable(RdbServer.of(new RdbFile.Property(words[0], words[1]))))
                .findAny()
                .orElse(RdbServer.UNKNOWN);
    }

    /** Returns whether the store was loaded from a file as it is now. */
    boolean wasLoaded(Path file) throws IOException {
        return lines.contains(RedisFiles.identity(file, file));
    }

    /** Returns whether LogKV has written a file. */
    boolean isOwn(Path file) throws IOException {
        return RedisFiles.isPlaceholder(file)
                || lines.contains(OWN + RedisFiles.identity(file, file));
    }

    /** Replaces the file atomically. */
    void write(Path file) throws IOException {
        Path next = Path.of(file + ".new");
        Files.write(
                next,
                lines,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.SYNC);
        EngineTools.move(next, file);
        Directories.sync(file.resolveSibling(""));
    }
}
