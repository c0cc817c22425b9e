package dev.logkv.engine.backup;

import dev.logkv.LogKVException;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A point-in-time listing of a backup repository: its files, backups and timelines.
 *
 * @param names the names of all files
 * @param backups the readable backups, oldest first
 * @param timelines the timelines of these backups
 * @param damaged the errors of the backups whose {@code .backup} file is corrupt, by number
 */
record RepositoryListing(
        List<String> names,
        List<StoredBackup> backups,
        List<Timeline> timelines,
        SortedMap<Long, LogKVException.Corruption> damaged) {

    /**
     * Lists a repository. Reads only the {@code .backup} files.
     *
     * @throws LogKVException.UnsupportedFormat if a newer release wrote one
     */
    static RepositoryListing of(Directory directory) throws IOException {
        RepositoryListing contents = null;
        List<String> names = directory.list();
        while (contents == null) {
            List<String> before = names;
            contents = read(directory, before);
            names = directory.list();
            if (!finished(names).equals(finished(before))) {
                contents = null; // a backup was created or deleted concurrently
            }
        }
        return contents;
    }

    private static List<String> finished(List<String> names) {
        return names.stream().filter(name -> !RepositoryFiles.isUnfinished(name)).toList();
    }

    private static RepositoryListing read(Directory directory, List<String> names)
            throws IOException {
        List<StoredBackup> backups = new ArrayList<>();
        SortedMap<Long, LogKVException.Corruption> damaged = new TreeMap<>();
        for (String name : names) {
            long number = RepositoryFiles.backupNumber(name).orElse(0);
            if (number > 0) {
                try (StoreFile file = directory.openIfPresent(name)) {
                    if (file != null) {
                        backups.add(BackupFormat.read(content(file), number));
                    }
                } catch (LogKVException.Corruption problem) {
                    damaged.put(number, problem);
                }
            }
        }
        return new RepositoryListing(names, List.copyOf(backups), Timeline.all(backups), damaged);
    }

    static byte[] content(StoreFile file) throws IOException {
        byte[] bytes = new byte[Math.toIntExact(file.size())];
        if (file.read(0, MemorySegment.ofArray(bytes)) < bytes.length) {
            throw new IOException("cannot read all of " + file.name());
        }
        return bytes;
    }

    /** Returns whether a readable backup has the given number. */
    boolean has(long number) {
        return backups.stream().anyMatch(backup -> backup.number() == number);
    }

    /** Returns the names of the feeds that a backup or any later one records. */
    List<String> feedsFrom(StoredBackup first) {
        return backups.stream()
                .filter(backup -> backup.number() >= first.number())
                .flatMap(backup -> backup.feeds().stream())
                .distinct()
                .toList();
    }

    /** Returns the number of the next backup. */
    long nextNumber() {
        return 1
                + Math.max(
                        backups.isEmpty() ? 0 : backups.getLast().number(),
                        damaged.isEmpty() ? 0 : damaged.lastKey());
    }

    /** Returns the timeline that contains a backup. */
    Timeline timeline(StoredBackup backup) {
        return timelines.stream()
                .filter(timeline -> timeline.has(backup))
                .findFirst()
                .orElseThrow();
    }

    /** Returns a timeline by its number in the public API. */
    Timeline timeline(int line) {
        return timelines.stream()
                .filter(timeline -> timeline.line() == line)
                .findFirst()
                .orElseThrow(
                        () ->
                                new IllegalArgumentException(
                                        "there is no timeline %s".formatted(line)));
    }

    /** Returns the number of the next timeline. */
    int nextLine() {
        return 1 + timelines.stream().mapToInt(Timeline::line).max().orElse(0);
    }
}
