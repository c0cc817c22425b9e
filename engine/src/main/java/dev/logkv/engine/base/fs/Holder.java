package dev.logkv.engine.base.fs;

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
 * The identity of the process that holds a directory's lock, as stored in the lock file. It is one
 * human-readable line that ends with fields that identify the process uniquely.
 *
 * <pre>
 * process 4711 since 2026-01-31T08:15:00Z, user ann, on host db1 (boot 5c0f..., pid:[4026531836], start 1234, directory 2049:131)
 * </pre>
 *
 * <p>On disk: releases read each other's lines. The part in parentheses is optional.
 *
 * @param words the human-readable part before the parentheses
 * @param since the process's start time, if the OS reports it
 * @param mark see {@link ProcessTable}
 * @param directory the locked directory's {@link Inode#name}, since a lock file may be copied or
 *     hard-linked into another directory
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

    /**
     * Matches the directory field of a line without a process mark. The field then follows the user
     * name, where the parsers of all LogKV releases accept any text.
     */
    private static final Pattern UNMARKED_DIRECTORY =
            Pattern.compile(", directory (\\S+)(?=, on host )");

    /** Tolerance for start times, which derive from the boot time and so shift with the clock. */
    private static final Duration CLOCK_MOVES = Duration.ofSeconds(1);

    /**
     * Lazily computes the identity of this process, without a directory. It is cached, because
     * computing it reads many files.
     */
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

    /** Parses a line; returns null if it is empty, malformed or incomplete. */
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

    /** Returns whether this holder names a directory other than {@code here}. */
    boolean isElsewhere(@Nullable Inode here) {
        return directory != null && here != null && !directory.equals(here.name());
    }

    /**
     * Like {@link #isElsewhere}, but compares only inode numbers. The same file system may have a
     * different {@code st_dev} on another machine or in another container.
     */
    boolean isElsewhereOnDevice(@Nullable Inode here) {
        return directory != null && here != null && !directory.endsWith(":" + here.number());
    }

    /**
     * Returns whether this holder has used the same kernel and the same mounted file system as
     * {@code here}, so that its OS locks are visible, whatever its container or host name.
     */
    boolean isOnThisMount(Inode here) {
        String own = Present.HOLDER.mark;
        return mark != null
                && own != null
                && mark.startsWith(own.substring(0, own.indexOf(',') + 1))
                && directory != null
                && directory.startsWith(here.device() + ":");
    }

    /**
     * Returns whether this holder is a running process other than the current one. Returns false
     * for a process on another machine or in another PID namespace, which cannot be observed.
     *
     * @param file the lock file
     */
    boolean isAnotherThatRuns(ProcessTable processes, @Nullable Inode file) {
        if (pid == ProcessHandle.current().pid()) {
            return false; // any earlier process with this pid has exited
        }
        if (mark != null) {
            return mark.equals(processes.mark(pid));
        }
        return isStartedThen() && (!processes.isThere() || processes.mayHaveOpen(pid, file));
    }

    /** Identifies the process by host and start time, for a line without a mark. */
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

    /**
     * Returns the host name without a DNS lookup, which can take seconds on a misconfigured
     * network.
     */
    private static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException e) {
            String name = System.getenv("COMPUTERNAME");
            return name != null ? name : "unknown";
        }
    }
}
