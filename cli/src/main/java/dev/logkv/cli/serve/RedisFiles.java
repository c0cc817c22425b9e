package dev.logkv.cli.serve;

import dev.logkv.LogKV;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.config.RedisSettings;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds Redis's snapshots and append-only files in a server's directory or volume. Without {@code
 * --as-redis-server}, these files cause only a warning: the server must still start, so that {@code
 * logkv migrate} can copy their data into it.
 */
final class RedisFiles {
    private static final String NAMES = "{*.rdb,*.aof,appendonlydir}";

    /** The container image keeps the store in this subdirectory of its volume. */
    private static final String IMAGE_DIRECTORY = "store";

    private static final Pattern MANIFEST_LINE =
            Pattern.compile("file (\\S+) seq \\d+ type ([bih])(?: .*)?|#.*|");

    /**
     * The environment variable in which the container's start script lists other directories with
     * Redis data, one per line.
     */
    private static final String OTHER_VOLUMES = "_LOGKV_REDIS_DIRECTORIES";

    private static final int FILES_SHOWN = 3;

    private RedisFiles() {}

    /**
     * Returns a warning if the store's directory or its container volume holds Redis data files.
     */
    static Optional<String> warning(Path directory) {
        Path absolute = directory.toAbsolutePath().normalize();
        List<Path> files = new ArrayList<>(filesIn(absolute));
        Path volume = absolute.getParent();
        if (volume != null && absolute.endsWith(IMAGE_DIRECTORY)) {
            files.addAll(filesIn(volume));
        }
        if (files.isEmpty()) {
            return Optional.empty();
        }
        // Suggest migrating from the file only for a lone snapshot. An append-only file beside it
        // would have newer data.
        String remedy =
                files.size() == 1 && files.getFirst().toString().endsWith(".rdb")
                        ? "run 'logkv migrate " + files.getFirst()
                        : "start Redis on them and run 'logkv migrate redis://REDIS";
        return Optional.of(
                "found files of Redis, whose data this server does not read: %s%s. To copy the data, %s redis://THIS-SERVER' before clients write here. Then move the files away to end this warning"
                        .formatted(
                                files.stream()
                                        .limit(FILES_SHOWN)
                                        .map(Path::toString)
                                        .collect(Collectors.joining(", ")),
                                files.size() > FILES_SHOWN ? " and more" : "",
                                remedy));
    }

    /**
     * Logs a warning for each other volume in which the container's start script found Redis data.
     */
    static void warnOfOtherVolumes() {
        System.getenv()
                .getOrDefault(OTHER_VOLUMES, "")
                .lines()
                .forEach(
                        directory ->
                                ServerLog.warn(
                                        "%s seems to hold data of Redis, which this server has not loaded. To load it, mount that directory at /data before clients write here"
                                                .formatted(directory)));
    }

    /**
     * Returns all existing data files of Redis: its snapshot and the parts of its append-only file.
     */
    static List<Path> all(RedisSettings redis) throws IOException {
        return Stream.concat(snapshot(redis).stream(), appendOnly(redis).stream()).toList();
    }

    /**
     * Returns the files to load: the parts of the append-only file in order if it exists and is
     * enabled, otherwise the snapshot if it exists.
     */
    static List<Path> toLoad(RedisSettings redis) throws IOException {
        List<Path> snapshot = snapshot(redis);
        List<Path> log = appendOnly(redis);
        String setting = redis.value("appendonly", "");
        if (setting.isEmpty() && lastModified(log) > lastModified(snapshot)) {
            // Let the user choose: 'appendonly' may just have been removed from the settings, or
            // copying the files may have changed their modification times.
            throw CommandFailure.usage(
                    log.getLast()
                            + " is newer than Redis's snapshot; give '--appendonly yes' to load it, or '--appendonly no'");
        }
        return setting.equalsIgnoreCase("yes") && !log.isEmpty() ? log : snapshot;
    }

    private static long lastModified(List<Path> files) {
        return files.isEmpty() ? Long.MIN_VALUE : files.getLast().toFile().lastModified();
    }

    private static List<Path> snapshot(RedisSettings redis) {
        Path file = redis.directory().resolve(redis.value("dbfilename", "dump.rdb"));
        return Files.notExists(file) ? List.of() : List.of(file);
    }

    private static List<Path> appendOnly(RedisSettings redis) throws IOException {
        String name = redis.value("appendfilename", "appendonly.aof");
        Path parts = redis.directory().resolve(redis.value("appenddirname", "appendonlydir"));
        Path manifest = parts.resolve(name + ".manifest");
        if (Files.notExists(manifest)) {
            Path single = redis.directory().resolve(name); // before Redis 7
            return Files.notExists(single) ? List.of() : List.of(single);
        }
        var files = new ArrayList<Path>();
        for (String line : Files.readAllLines(manifest)) {
            Matcher entry = MANIFEST_LINE.matcher(line);
            if (!entry.matches()) {
                throw CommandFailure.badInput(manifest + " has the unexpected line " + line);
            }
            if (entry.group(2) != null && !entry.group(2).equals("h")) { // 'h' marks obsolete parts
                files.add(
                        entry.group(2).equals("b") ? 0 : files.size(),
                        parts.resolve(entry.group(1)));
            }
        }
        return files;
    }

    /**
     * Returns the sorted entries of a directory that are named like Redis data files. Their content
     * is not checked, because they may belong to another user.
     */
    static List<Path> filesIn(Path directory) {
        var files = new ArrayList<Path>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, NAMES)) {
            entries.forEach(files::add);
            files.removeIf(file -> LogKV.isSystemFile(file.toFile().getName()));
        } catch (IOException | DirectoryIteratorException _) {
            // Ignored: the directory may not exist yet, or may be a parent directory that the
            // server cannot list.
        }
        files.sort(null);
        return files;
    }
}
