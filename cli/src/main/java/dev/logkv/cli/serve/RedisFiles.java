package dev.logkv.cli.serve;

import dev.logkv.LogKV;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.cli.config.RedisSettings;
import dev.logkv.server.spi.ClusterProvider;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds Redis's snapshots and append-only files in a server's directory or volume. */
final class RedisFiles {
    static final String OLD_SUFFIX = ".before-logkv";

    /** The content of a file that Redis must refuse to load. */
    static final String PLACEHOLDER =
            "LogKV has taken over from Redis, and has the newer data. Redis's files now end with "
                    + OLD_SUFFIX
                    + ". To move back, run SAVE in LogKV, and start Redis with 'appendonly no'.\n";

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
     * Refuses to create an empty store in a directory, or a container's volume, that holds Redis's
     * data.
     */
    static void checkNone(Path directory) {
        Path absolute = directory.toAbsolutePath().normalize();
        if (DiskStores.holdsStore(absolute) || ClusterProvider.isMember(absolute)) {
            return;
        }
        List<Path> files = new ArrayList<>(filesIn(absolute));
        Path volume = absolute.getParent();
        if (volume != null && absolute.endsWith(IMAGE_DIRECTORY)) {
            files.addAll(filesIn(volume));
        }
        if (!files.isEmpty()) {
            throw CommandFailure.unusable(
                    "found files of Redis, which this server would not load: %s%s. To load them, run 'logkv serve --as-redis-server --dir %s'. Otherwise move them away, and copy their data with 'logkv migrate'"
                            .formatted(
                                    files.stream()
                                            .limit(FILES_SHOWN)
                                            .map(Path::toString)
                                            .collect(Collectors.joining(", ")),
                                    files.size() > FILES_SHOWN ? " and more" : "",
                                    files.getFirst().getParent()));
        }
    }

    /**
     * Logs a warning for each other volume in which the container's start script found Redis data.
     */
    static void warnOfOtherVolumes() {
        System.getenv()
                .getOrDefault(OTHER_VOLUMES, "")
                .lines()
                .forEach(directory ->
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
        return redis.isAppendOnly() && !log.isEmpty() ? log : snapshot;
    }

    private static long lastModified(List<Path> files) {
        return files.isEmpty() ? Long.MIN_VALUE : files.getLast().toFile().lastModified();
    }

    static Path snapshotPath(RedisSettings redis) {
        return redis.directory().resolve(redis.value("dbfilename", "dump.rdb"));
    }

    static Path manifest(RedisSettings redis) {
        return redis.directory()
                .resolve(
                        redis.value("appenddirname", "appendonlydir"),
                        redis.value("appendfilename", "appendonly.aof") + ".manifest");
    }

    static List<Path> snapshot(RedisSettings redis) {
        Path file = snapshotPath(redis);
        return Files.notExists(file) ? List.of() : List.of(file);
    }

    static List<Path> appendOnly(RedisSettings redis) throws IOException {
        String name = redis.value("appendfilename", "appendonly.aof");
        Path manifest = manifest(redis);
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
                        manifest.resolveSibling(entry.group(1)));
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

    static boolean isPlaceholder(Path file) throws IOException {
        return Files.size(file) == PLACEHOLDER.length()
                && Files.readString(file, StandardCharsets.ISO_8859_1).equals(PLACEHOLDER);
    }

    /** Returns the line of a file in a receipt, as it will be under a name. */
    static String identity(Path file, Path name) throws IOException {
        try (var in = new RandomAccessFile(file.toFile(), "r")) {
            var end = new byte[Math.clamp(in.length(), 0, 2 * Long.BYTES)];
            in.seek(in.length() - end.length);
            in.readFully(end);
            return name.getFileName() + " " + in.length() + " " + HexFormat.of().formatHex(end);
        }
    }
}
