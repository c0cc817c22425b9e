package dev.logkv.kafka.streams.process;

import dev.logkv.build.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A child JVM that exits when it is closed or its parent exits. */
final class ChildProcess implements AutoCloseable {

    private final Process process;

    private ChildProcess(Process process) {
        this.process = process;
    }

    /**
     * @param log the file that receives its output
     */
    static ChildProcess start(Path log, Class<?> program, String... arguments) {
        return start(log, System.getProperty("java.class.path"), program, arguments);
    }

    /** Starts a program without the class path entries whose names contain a given string. */
    static ChildProcess startWithout(
            String library, Path log, Class<?> program, String... arguments) {
        String classPath =
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .filter(entry -> !entry.contains(library))
                        .collect(Collectors.joining(File.pathSeparator));
        return start(log, classPath, program, arguments);
    }

    private static ChildProcess start(
            Path log, String classPath, Class<?> program, String... arguments) {
        // A killed process leaves its temporary files, such as the library of RocksDB.
        String temporary = "-Djava.io.tmpdir=" + log.toAbsolutePath().getParent();
        // With the optimizing compiler, because the comparisons with RocksDB measure these JVMs.
        List<String> options = List.of(temporary, "-Xmx512m", "-XX:TieredStopAtLevel=4", "-da");
        List<String> command = ChildJvm.command(classPath, program, options, arguments);
        try {
            return new ChildProcess(
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                            .start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Called in the child: its input ends when the parent does. */
    static void endWithParent() {
        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    try {
                        System.in.transferTo(OutputStream.nullOutputStream());
                    } catch (IOException e) {
                        // the parent is gone
                    }
                    Runtime.getRuntime().halt(2);
                });
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Returns the exit code, and kills a process that takes longer than five minutes. */
    int waitFor() throws InterruptedException {
        if (!process.waitFor(5, TimeUnit.MINUTES)) {
            close();
        }
        return process.waitFor();
    }

    /** Kills the process, as {@code kill -9} does. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
