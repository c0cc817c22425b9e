package dev.logkv.server.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A {@code redis-server} without persistence, on a free loopback port. */
public final class RedisProcess implements AutoCloseable {
    private final InetSocketAddress address =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), freePort());
    private final Process process;
    private final Reference reference;

    /** Starts the one on the PATH, which must be 7.0. */
    public RedisProcess(Path directory, String... options) throws IOException {
        this(program("redis-server", "redis-server"), directory, options);
        if (reference != Reference.REDIS_7_0) {
            close();
            throw new AssertionError("this test needs redis-server 7.0, not " + reference);
        }
    }

    /** Starts a Redis or Valkey by the name of its program. */
    public RedisProcess(String program, Path directory, String... options) throws IOException {
        var builder =
                new ProcessBuilder(
                        program,
                        "--bind",
                        address.getAddress().getHostAddress(),
                        "--port",
                        Integer.toString(address.getPort()),
                        "--save",
                        "");
        builder.command().addAll(List.of(options));
        builder.environment().put("LC_ALL", "C"); // SORT ALPHA follows the locale
        process = builder.directory(directory.toFile()).redirectErrorStream(true).start();
        try {
            reference = awaitReady();
        } catch (IOException | AssertionError e) {
            close();
            throw e;
        }
    }

    /** Returns the path of a program on the PATH, or fails and names the package that has it. */
    static String program(String name, String debianPackage) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() ->
                        new AssertionError(name + " is not on the PATH; install " + debianPackage))
                .toString();
    }

    static int freePort() {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public InetSocketAddress address() {
        return address;
    }

    Reference reference() {
        return reference;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    /**
     * Reads the log up to the end of startup. Redis logs too little afterwards to fill the pipe.
     */
    private Reference awaitReady() throws IOException {
        BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
        var log = new ArrayList<String>();
        String line = output.readLine();
        for (; line != null && !line.contains("Ready to accept"); line = output.readLine()) {
            log.add(line);
        }
        assertThat(line).withFailMessage("redis-server did not start: %s", log).isNotNull();
        return Reference.of(log.toString());
    }
}
