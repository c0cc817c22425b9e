package dev.logkv.cli.transcript;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The command of another commit, in a class loader of its own. The loader has that commit's jars,
 * and a second copy of this build's {@link Cli}, which calls them.
 */
final class ReleasedCommand implements Replay.Program, AutoCloseable {

    private static final String CLI_JAR = "cli/target/logkv-cli.jar";

    private final URLClassLoader loader;
    private final Method run;

    /**
     * Builds the command, unless an earlier run has done so.
     *
     * @param source a commit, or the absolute path of a checkout
     */
    ReleasedCommand(String source) throws Exception {
        Path checkout = Path.of("target", "releases").resolve(source).toAbsolutePath();
        if (!Files.exists(checkout)) {
            execute(Path.of("."), "git", "clone", "--no-checkout", "..", checkout.toString());
        }
        if (!Files.exists(checkout.resolve("pom.xml"))) {
            execute(checkout, "git", "checkout", "--detach", source);
        }
        if (!Files.exists(checkout.resolve(CLI_JAR))) {
            execute(
                    checkout,
                    "./mvnw",
                    "-B",
                    "-q",
                    "-DskipTests",
                    "-Dlogkv.launcher=core",
                    "-pl",
                    "cli",
                    "-am",
                    "package");
        }
        loader = new URLClassLoader(classPath(checkout), ClassLoader.getPlatformClassLoader());
        run =
                loader.loadClass(Cli.class.getName())
                        .getMethod("runWithInput", byte[].class, Object[].class);
    }

    private static void execute(Path directory, String... command)
            throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as("%s: %s", List.of(command), output).isZero();
    }

    private static URL[] classPath(Path checkout) throws IOException {
        var jars = new ArrayList<Path>();
        Stream.of(CLI_JAR, "engine/target/logkv.jar", "server/target/logkv-server.jar")
                .forEach(jar -> jars.add(checkout.resolve(jar)));
        try (Stream<Path> libraries = Files.list(checkout.resolve("cli/target/lib"))) {
            libraries.forEach(jars::add);
        }
        var urls = new ArrayList<URL>();
        for (Path jar : jars) {
            urls.add(jar.toUri().toURL());
        }
        urls.add(Cli.class.getProtectionDomain().getCodeSource().getLocation());
        return urls.toArray(URL[]::new);
    }

    @Override
    public Cli.Result run(byte[] input, Object[] arguments) {
        try {
            Object result = run.invoke(null, input, arguments);
            return new Cli.Result(
                    (Integer) component(result, "exitCode"),
                    (String) component(result, "latin1"),
                    (String) component(result, "err"));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Object component(Object record, String name)
            throws ReflectiveOperationException {
        return record.getClass().getMethod(name).invoke(record);
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
