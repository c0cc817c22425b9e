package dev.logkv.benchmarks.record;

import dev.logkv.benchmarks.suite.ChildProcess;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A program or permission that a part needs, and the command that shows that it is there. */
enum Requirement {
    /** The first call of the launcher in a checkout also builds it. */
    LAUNCHER("./logkv", "./logkv", "--version"),
    MEMORY_LIMIT("a memory limit (root)", ChildProcess.LIMITED, "64", "true"),
    DEBIAN_INDEXES("Debian's indexes", "sh", "-c", "cat \"$TEST_TOOLS/data/release\""),
    REDIS("redis-server"),
    REDIS_BENCHMARK("redis-benchmark"),
    VALKEY("valkey-server"),
    KVROCKS("kvrocks"),
    ETCD("etcd"),
    NODE("node"),
    NPM("npm");

    private final String title;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> probe;

    Requirement(String program) {
        this(program, program, "--version");
    }

    Requirement(String title, String... probe) {
        this.title = title;
        this.probe = List.of(probe);
    }

    String title() {
        return title;
    }

    /** Returns the first line of the probe's output, which is the version; empty if it fails. */
    Optional<String> probe() throws InterruptedException {
        try {
            return Optional.of(Programs.output(probe).stream().findFirst().orElse(""));
        } catch (IOException e) {
            System.err.println(e.getMessage());
            return Optional.empty();
        }
    }
}
