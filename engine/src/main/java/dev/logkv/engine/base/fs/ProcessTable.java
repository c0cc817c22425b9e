package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Looks up processes in {@code /proc} and gives each a <em>mark</em> that no other process ever
 * has. A pid alone is reused; in a restarted container it even goes to the same program. The mark
 * adds the kernel's boot id, the PID namespace and the process's start time.
 */
final class ProcessTable {

    /** This machine's process table. */
    static final ProcessTable SYSTEM = new ProcessTable(Path.of("/proc"));

    /** The kernel's PF_EXITING flag, set for a thread that is exiting. */
    private static final long EXITING = 0x4;

    // Field indexes in a stat file, counted after the command name, which may contain any text.
    private static final int STATE = 0;
    private static final int FLAGS = 6;
    private static final int START = 19;

    private final Path proc;

    /**
     * @param proc the mount point of procfs, or a directory with the same layout
     */
    ProcessTable(Path proc) {
        this.proc = proc;
    }

    /** Returns whether procfs is available. */
    boolean isThere() {
        return Files.isDirectory(proc.resolve("self"));
    }

    /** Returns the mark of this process, or null if procfs does not show it. */
    @Nullable String markOfThis() {
        return mark("self");
    }

    /**
     * Returns the mark of another process, or null if it does not exist, is exiting or is not
     * visible.
     */
    @Nullable String mark(long pid) {
        String name = Long.toString(pid);
        return isRunning(name) ? mark(name) : null;
    }

    private @Nullable String mark(String process) {
        try {
            String boot = Files.readString(proc.resolve("sys/kernel/random/boot_id")).strip();
            Path namespace = Files.readSymbolicLink(proc.resolve("self/ns/pid"));
            String start = stat(proc.resolve(process))[START];
            return "boot %s, %s, start %s".formatted(boot, namespace, start);
        } catch (IOException e) {
            return null; // not Linux, or procfs is not mounted
        }
    }

    /**
     * Returns whether a process is running and has a file open. If its descriptors cannot be
     * listed, the file counts as open.
     */
    boolean mayHaveOpen(long pid, @Nullable Inode file) {
        String name = Long.toString(pid);
        if (!isRunning(name)) {
            return false;
        }
        try (DirectoryStream<Path> open =
                Files.newDirectoryStream(proc.resolve(name).resolve("fd"))) {
            for (Path link : open) {
                if (file == null || file.isSame(Inode.ifLeadsTo(link))) {
                    return true;
                }
            }
            return false;
        } catch (IOException | DirectoryIteratorException e) {
            return true;
        }
    }

    /**
     * Returns whether a process has a thread that is not exiting. A killed process closes its files
     * before it disappears, and remains as a zombie until it is reaped.
     */
    private boolean isRunning(String process) {
        try (DirectoryStream<Path> threads =
                Files.newDirectoryStream(proc.resolve(process).resolve("task"))) {
            for (Path thread : threads) {
                if (isThreadRunning(thread)) {
                    return true;
                }
            }
            return false;
        } catch (IOException | DirectoryIteratorException e) {
            return false;
        }
    }

    private static boolean isThreadRunning(Path thread) {
        try {
            String[] stat = stat(thread);
            return !stat[STATE].equals("Z") && (Long.parseLong(stat[FLAGS]) & EXITING) == 0;
        } catch (IOException e) {
            return false; // it has exited in the meantime
        }
    }

    private static String[] stat(Path process) throws IOException {
        String stat = Files.readString(process.resolve("stat"), StandardCharsets.ISO_8859_1);
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ");
        if (fields.length <= START) {
            throw new IOException("cannot read " + stat);
        }
        return fields;
    }
}
