package dev.logkv.tests.applications;

import dev.logkv.tests.cluster.harness.Programs;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/** The directories of the scenarios that are written in other languages. */
public final class Project {
    /** Debian's packages are visible to this interpreter, but not to others on the path. */
    static final String PYTHON = "/usr/bin/python3";

    private static final Set<String> INSTALLED = new HashSet<>();

    private Project() {}

    /** Returns a directory of the test resources, as the build has copied it. */
    static Path directory(String name) {
        try {
            return Path.of(Project.class.getResource("/" + name).toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Returns Sidekiq's directory. Earlier versions than 8 send other commands, so they are
     * refused.
     */
    static Path sidekiq() {
        Program.require("Sidekiq 8", "ruby", "-e", "gem 'sidekiq', '>= 8'");
        return directory("sidekiq");
    }

    /** Returns BullMQ's directory, with the packages of its lock file installed. */
    static Path bullMq() {
        return withNpmPackages("bullmq");
    }

    /** Returns rate-limiter-flexible's directory, with the packages of its lock file installed. */
    static Path rateLimiter() {
        return withNpmPackages("rate-limiter-flexible");
    }

    /** Returns node-redis's directory, with the packages of its lock file installed. */
    public static Path nodeRedis() {
        return withNpmPackages("node-redis");
    }

    static Path search() {
        return withNpmPackages("search");
    }

    public static Path phpRedis() {
        Program.require("php-redis", "php", "--ri", "redis");
        return directory("phpredis");
    }

    /** Returns Debian's source package of redis-py, which has the library's tests. */
    static Path redisPy() {
        Program.require("python3-pytest and python3-ujson", PYTHON, "-c", "import pytest, ujson");
        Path source = Path.of(System.getenv().getOrDefault("TEST_TOOLS", ""), "redis-py");
        Program.require("redis-py's source", "test", "-f", source.resolve("tests/test_json.py"));
        return source;
    }

    private static Path withNpmPackages(String name) {
        Path directory = directory(name);
        if (!INSTALLED.contains(name)) {
            Program.require("nodejs", "node", "--version");
            Program.require("npm", "npm", "--version");
            Programs.run(
                    "npm",
                    "ci",
                    "--prefix",
                    directory,
                    "--ignore-scripts",
                    "--no-audit",
                    "--prefer-offline");
            INSTALLED.add(name);
        }
        return directory;
    }
}
