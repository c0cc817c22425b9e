package dev.logkv.engine.fs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Who has a directory open, as its lock file says: one line that people can read, with what tells
 * the process from every other one at its end.
 *
 * <pre>
 * process 4711 since 2026-01-31T08:15:00Z, user ann, on host db1 (boot 5c0f..., pid:[4026531836], start 1234, directory 2049:131)
 * </pre>
 *
 * <p>On disk: releases read each other's lines. What is in parentheses may be missing.
 *
 * @param words what comes before the parentheses, for people
 * @param since when the process was started, if the system says so
 * @param mark see {@link ProcessTable}
 * @param directory see {@link Inode}; a lock file may be copied, or linked into another directory
 */
record Holder(
        String words,
        long pid,
        @Nullable Instant since,
        String host,
        @Nullable String mark,
        @Nullable String directory) {

    private static final Pattern LINE =
            Pattern.compile(
                    "(process (\\d{1,18})(?: since (\\S+))?, user .*, on host (.*?))"
                            + "(?: \\((boot .*), directory (\\S+)\\))?");

    /** Without a mark the directory follows the user, where every release accepts any text. */
    private static final Pattern UNMARKED_DIRECTORY =
            Pattern.compile(", directory (\\S+)(?=, on host )");

    /** The start of a process is computed from the time of the boot, which moves with the clock. */
    private static final Duration CLOCK_MOVES = Duration.ofSeconds(1);

    /** This process, with no directory. Asked for once, because that reads many files. */
    private static final class Present {
        static final Holder HOLDER = ask();

        private static Holder ask() {
            ProcessHandle process = ProcessHandle.current();
            Instant since = process.info().startInstant().orElse(null);
            String host = hostName();
            String words =
                    "process "
                            + process.pid()
                            + (since == null ? "" : " since " + since)
                            + ", user "
                            + System.getProperty("user.name")
                            + ", on host "
                            + host;
            String mark = ProcessTable.SYSTEM.markOfThis();
            return new Holder(words, process.pid(), since, host, mark, null);
        }
    }

    /** Returns this process as the holder of a directory. */
    static Holder current(@Nullable Inode directory) {
        Holder present = Present.HOLDER;
        return new Holder(
                present.words,
                present.pid,
                present.since,
                present.host,
                present.mark,
                directory == null ? null : directory.name());
    }

    /** Reads a line; null if it is none, or not whole. */
    static @Nullable Holder parse(String line) {
        Matcher unmarked = UNMARKED_DIRECTORY.matcher(line.strip());
        String directory = unmarked.find() ? unmarked.group(1) : null;
        Matcher matcher = LINE.matcher(unmarked.replaceFirst(""));
        if (!matcher.matches()) {
            return null;
        }
        return new Holder(
                matcher.group(1),
                Long.parseLong(matcher.group(2)),
                instant(matcher.group(3)),
                matcher.group(4),
                matcher.group(5),
                directory == null ? matcher.group(6) : directory);
    }

    private static @Nullable Instant instant(@Nullable String text) {
        try {
            return text == null ? null : Instant.parse(text);
        } catch (DateTimeException e) {
            return null;
        }
    }

    String line() {
        if (mark == null && directory != null) {
            return words.replace(", on host ", ", directory " + directory + ", on host ") + "\n";
        }
        boolean marked = mark != null && directory != null;
        return words + (marked ? " (" + mark + ", directory " + directory + ")" : "") + "\n";
    }

    /** Returns whether this names a directory, and another one. */
    boolean isElsewhere(@Nullable Inode here) {
        return directory != null && here != null && !directory.equals(here.name());
    }

    /**
     * Returns whether this names a directory, and another one of the device that this file system
     * is on, whose number may be another one on another machine or in another container.
     */
    boolean isElsewhereOnDevice(@Nullable Inode here) {
        return directory != null && here != null && !directory.endsWith(":" + here.number());
    }

    /**
     * Returns whether this is a process that runs now, and not the caller. A process of another
     * machine, or of a PID namespace that is not the caller's, is not known to run.
     *
     * @param file the lock file
     */
    boolean isAnotherThatRuns(ProcessTable processes, @Nullable Inode file) {
        if (pid == ProcessHandle.current().pid()) {
            return false; // whoever else had this number has ended
        }
        if (mark != null) {
            return mark.equals(processes.mark(pid));
        }
        return isStartedThen() && (!processes.isThere() || processes.mayHaveOpen(pid, file));
    }

    /** Without a mark the host and the time have to do. */
    private boolean isStartedThen() {
        Optional<Instant> start =
                ProcessHandle.of(pid)
                        .filter(ProcessHandle::isAlive)
                        .flatMap(process -> process.info().startInstant());
        return since != null
                && host.equals(hostName())
                && start.isPresent()
                && Duration.between(since, start.get()).abs().compareTo(CLOCK_MOVES) <= 0;
    }

    /** Asks the kernel: a look-up by address can take seconds where the network is not set up. */
    private static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException e) {
            String name = System.getenv("COMPUTERNAME");
            return name != null ? name : "unknown";
        }
    }
}
