package dev.logkv.cli.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.logkv.LogKV;
import dev.logkv.build.ChildJvm;
import dev.logkv.cli.Main;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A shell as a tutorial's first block leaves it. Closing it kills all that it has started. */
final class Terminal implements AutoCloseable {
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final String PROMPT = "-- the command has ended --";

    /** Verifying classes is much of the time of such short runs. */
    private static final List<String> QUICK_START =
            List.of(
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC",
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:-BytecodeVerificationRemote");

    /** Ends a command that waits for something that never happens. */
    private static final int SECONDS_MAX = 180;

    private final Path directory;
    private final Path bin;
    private final Process shell;

    Terminal(Path directory, Path examples) throws IOException {
        this.directory = directory;
        bin = Files.createDirectory(directory.resolve("bin"));
        Path jdk = Path.of(System.getProperty("java.home"), "bin");
        install("logkv", jvm(Main.class));
        install("java", quoted(jdk + "/java") + " " + String.join(" ", QUICK_START));
        install(
                "javac",
                quoted(jdk + "/javac")
                        + " -J-XX:TieredStopAtLevel=1 -Xlint:all,-path,-classfile -Werror");
        install("redis-cli", "env PATH=" + quoted(System.getenv("PATH")) + " redis-cli --no-raw");
        var builder = new ProcessBuilder("sh").directory(directory.toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("LOGKV_"));
        environment.put("LOGKV_WARM_UP", "no");
        environment.put("PATH", bin + ":" + System.getenv("PATH"));
        environment.put("CLASSPATH", library() + ":.");
        environment.put("EXAMPLES", examples.toString());
        shell = builder.redirectError(directory.resolve("stderr.log").toFile()).start();
    }

    /** Runs a command, and returns its standard output. */
    String type(String command) throws IOException {
        shell.outputWriter(UTF_8).append(command + "\necho '" + PROMPT + "'\n").flush();
        CompletableFuture<Void> limit =
                CompletableFuture.runAsync(
                        this::close,
                        CompletableFuture.delayedExecutor(SECONDS_MAX, TimeUnit.SECONDS));
        try {
            var output = new StringBuilder();
            for (String line; (line = shell.inputReader(UTF_8).readLine()) != null; ) {
                if (line.equals(PROMPT)) {
                    return output.toString();
                }
                output.append(line.stripTrailing()).append('\n');
            }
            return output + "the shell has exited or timed out";
        } finally {
            limit.cancel(false);
        }
    }

    /** Returns the log files of the directory, for the message of a failure. */
    String logs() {
        try (var files = Files.newDirectoryStream(directory, "*.log")) {
            var logs = new StringBuilder();
            for (Path file : files) {
                logs.append("\n" + file.getFileName() + ":\n" + Files.readString(file));
            }
            return logs.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        if (shell.isAlive()) {
            shell.descendants().forEach(ProcessHandle::destroyForcibly);
            shell.toHandle().destroyForcibly();
            shell.onExit().join();
        }
    }

    private void install(String name, String command) throws IOException {
        Path script =
                Files.writeString(bin.resolve(name), "#!/bin/sh\nexec " + command + " \"$@\"\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }

    private static String jvm(Class<?> main) {
        var options = new ArrayList<>(QUICK_START);
        options.addAll(List.of("-Xmx256m", "--sun-misc-unsafe-memory-access=allow"));
        return ChildJvm.command(CLASS_PATH, main, options).stream()
                .map(Terminal::quoted)
                .collect(joining(" "));
    }

    private static Path library() {
        URL location = LogKV.class.getProtectionDomain().getCodeSource().getLocation();
        return Path.of(URI.create(location.toString()));
    }

    private static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }
}
