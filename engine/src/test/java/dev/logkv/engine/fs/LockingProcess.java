package dev.logkv.engine.fs;

import dev.logkv.LogKVException;
import dev.logkv.build.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A process that takes the lock of a directory and prints how that went. */
final class LockingProcess implements AutoCloseable {

    static final String LOCKED = "locked";

    /** What the process does when it has the lock. */
    enum Then {
        /** Lets go and ends. */
        RELEASE,
        /** Keeps it until it is killed. */
        HOLD,
        /**
         * Reads the lock file, as a copy of the directory does, by which POSIX drops its lock; then
         * waits to be killed.
         */
        READ
    }

    private final Process process;

    private LockingProcess(Process process) {
        this.process = process;
    }

    /**
     * Starts one.
     *
     * @param around a command that runs the one after it
     */
    static LockingProcess start(Path directory, Then then, String... around) throws IOException {
        List<String> command = new ArrayList<>(List.of(around));
        command.addAll(
                ChildJvm.command(
                        System.getProperty("java.class.path"),
                        LockingProcess.class,
                        List.of(),
                        directory.toString(),
                        then.name()));
        return new LockingProcess(
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start());
    }

    /** Returns {@link #LOCKED}, or why not; null if it has ended without a word. */
    String answer() throws IOException {
        return String.valueOf(process.inputReader().readLine());
    }

    long pid() {
        return process.pid();
    }

    @Override
    public void close() {
        kill();
    }

    /** Kills it, and whatever it has started, and waits for the end. */
    void kill() {
        List<ProcessHandle> all = process.descendants().toList();
        all.forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
        all.forEach(handle -> handle.onExit().join());
    }

    /** Takes the directory, and what to do then. */
    public static void main(String[] args) throws IOException {
        Path path = Path.of(args[0]);
        Then then = Then.valueOf(args[1]);
        try (Directory directory = new DiskFileSystem().openDirectory(path)) {
            directory.lock();
            if (then == Then.READ) {
                Files.readAllBytes(path.resolve(Directory.LOCK_FILE));
            }
            System.out.println(LOCKED);
            if (then != Then.RELEASE) {
                // Nobody writes to this process: it waits here until it is killed.
                System.in.read();
            }
        } catch (LogKVException.Locked e) {
            System.out.println(e.getMessage());
        }
    }
}
