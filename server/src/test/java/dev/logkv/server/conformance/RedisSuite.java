package dev.logkv.server.conformance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs units of Redis's Tcl test suite against a running server. */
final class RedisSuite {

    /** These tests need Redis's internals, or a server that the suite may restart. */
    private static final String TAGS =
            "-needs:debug -needs:repl -needs:save -needs:config-maxmemory -needs:config-resetstat -slow";

    private static final Pattern PASSED = Pattern.compile("\\[ok]: (.*) \\(\\d+ ms\\)");

    /**
     * The outcome of a unit.
     *
     * @param passed the names of the tests that passed, which need not be unique
     * @param log the suite's other output, with the reasons of failures
     */
    record Run(List<String> passed, String log) {}

    private final String tclsh = RedisProcess.program("tclsh", "tcl");
    private final Path directory;

    /**
     * Copies the suite from Redis's source tree into a directory, since it writes beside itself.
     */
    RedisSuite(Path source, Path directory) throws IOException {
        this.directory = directory;
        assertThat(source.resolve("tests/test_helper.tcl"))
                .withFailMessage(
                        "Redis's suite is not in '%s'. Set -Dlogkv.redis.source to the absolute path of Redis 7.0's source tree; see docs/internals/testing-server.md",
                        source)
                .exists();
        try (Stream<Path> files = Files.walk(source.resolve("tests"))) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve(source.relativize(file)));
            }
        }
    }

    Run run(String unit, InetSocketAddress server) throws IOException {
        var command = new ArrayList<>(List.of(tclsh, "tests/test_helper.tcl", "--tags", TAGS));
        command.addAll(List.of("--durable", "--singledb", "--ignore-encoding", "--ignore-digest"));
        command.addAll(List.of("--single", "unit/" + unit, "--clients", "1", "--timeout", "120"));
        command.addAll(List.of("--host", server.getAddress().getHostAddress()));
        command.addAll(List.of("--port", Integer.toString(server.getPort())));
        command.addAll(List.of("--baseport", Integer.toString(basePort())));
        var builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().put("TERM", "dumb");
        Process process = builder.redirectErrorStream(true).start();
        try {
            var passed = new ArrayList<String>();
            var log = new StringBuilder();
            for (String line : process.inputReader(ISO_8859_1).readAllLines()) {
                Matcher matcher = PASSED.matcher(line);
                if (matcher.matches()) {
                    passed.add(matcher.group(1));
                } else if (!line.startsWith("[ignore]")) {
                    log.append(line).append('\n');
                }
            }
            return new Run(passed, log.toString());
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
    }

    /** The suite listens 32 below its base port, and requires a port 10,000 above that to exist. */
    private static int basePort() {
        return IntStream.generate(RedisProcess::freePort)
                        .filter(port -> port < 55_000)
                        .findFirst()
                        .orElseThrow()
                + 32;
    }
}
