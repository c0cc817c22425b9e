package dev.logkv.engine.base.fs;

import dev.logkv.LogKVException;
import dev.logkv.build.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A child process that tries to lock a directory and prints the outcome. */
final class LockingProcess implements AutoCloseable {

    static final String LOCKED = "locked";

    /** What the process does after it acquires the lock. */
    enum Then {
        /** Releases the lock and exits. */
        RELEASE,
        /** Holds the lock until it is killed. */
        HOLD,
        /**
         * Reads the lock file, as copying the directory would, which releases its POSIX lock. Then
         * waits to be killed.
         */
        READ
    }

    private final Process process;

    private LockingProcess(Process process) {
        this.process = process;
    }

    /**
     * Starts the process.
     *
     * @param around a wrapper command, to which the java command is appended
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

    /**
     * Returns {@link #LOCKED} or the reason for the failure, or null if the process exited without
     * output.
     */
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

    /** Kills the process and its descendants, and waits for it to exit. */
    void kill() {
        List<ProcessHandle> all = process.descendants().toList();
        all.forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
        all.forEach(handle -> handle.onExit().join());
    }

    /** Runs the child. The arguments are the directory and a {@link Then}. */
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
                // Blocks until killed, since nothing writes to standard input.
                System.in.read();
            }
        } catch (LogKVException.Locked e) {
            System.out.println(e.getMessage());
        }
    }
}
