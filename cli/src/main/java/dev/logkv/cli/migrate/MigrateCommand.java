package dev.logkv.cli.migrate;

import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.InterruptReporter;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.migrate.connect.Databases;
import dev.logkv.cli.migrate.connect.Login;
import dev.logkv.cli.migrate.copy.FileCopy;
import dev.logkv.cli.migrate.copy.Match;
import dev.logkv.cli.migrate.copy.Migration;
import dev.logkv.cli.migrate.copy.ScanCopy;
import dev.logkv.cli.migrate.follow.Cutover;
import dev.logkv.cli.migrate.follow.CutoverRequest;
import dev.logkv.cli.migrate.follow.Follower;
import dev.logkv.cli.migrate.report.Report;
import dev.logkv.cli.option.DurationConverter;
import dev.logkv.cli.option.QuietArgument;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * The {@code migrate} command. This class must not refer to the server module's classes, because
 * {@code logkv --help} loads it without the server's jar.
 */
@Command(
        name = "migrate",
        header = "Copy all data from a server or an RDB file to another server.",
        sortOptions = false,
        description = {
            "Each side may be Redis, Valkey or LogKV, standalone or a cluster. Copies the keys of"
                    + " all or selected databases with their expiry times, functions, and LogKV's ordinary buckets. Then"
                    + " reads both sides again and compares them.",
            "Without --follow, the source must be idle: stop its writers first. It is only read. The exit code is 1"
                    + " if anything was not copied or differs, if the source was written to or may be"
                    + " stale, or if the target refuses its commands."
        },
        footer = {
            "",
            "Examples:",
            "  logkv migrate redis://127.0.0.1:6379 redis://127.0.0.1:6380",
            "  logkv migrate redis://127.0.0.1:6379/2 redis://127.0.0.1:6380/0",
            "  logkv migrate dump.rdb redis://127.0.0.1:6380",
            "  logkv migrate --match 'order:*' redis://127.0.0.1:7005 redis://127.0.0.1:6380",
            "  logkv migrate --follow redis://127.0.0.1:6379 redis://127.0.0.1:6380",
            "  logkv migrate rediss://reader@old redis://new --source-password-file old.txt"
        })
public final class MigrateCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;

    @Parameters(
            index = "0",
            paramLabel = "SOURCE",
            description =
                    "redis://[USER@]HOST[:PORT][/DATABASE], or rediss:// for TLS. For a cluster, any node. Or an RDB file.")
    private String source;

    @Parameters(index = "1", paramLabel = "TARGET", description = "A URL, as for SOURCE.")
    private String target;

    @Option(
            names = "--databases",
            paramLabel = "FROM[:TO]",
            split = ",",
            description =
                    "Copy only these databases, to the same or another number. Default: the one"
                            + " in the URLs, or else all.")
    private List<String> selection = new ArrayList<>();

    @Option(
            names = "--replace",
            description =
                    "First delete all keys of the target, and its buckets' entries if the source"
                            + " is LogKV; or only the keys of the selected databases. Needed to"
                            + " repeat an interrupted run.")
    private boolean replace;

    @Option(
            names = "--health-counter",
            paramLabel = "KEY",
            description = "Allow a health check's INCR of this key in database 0, on both sides.")
    private @Nullable String healthCounter;

    @Option(
            names = "--match",
            paramLabel = "PATTERN",
            description =
                    "Copy only the keys that match this glob pattern and that the target lacks."
                            + " The target may be in use. Write any byte as \\xNN.")
    private @Nullable String pattern;

    @Option(
            names = "--overwrite",
            description = "With --match: also copy the matching keys that the target has.")
    private boolean overwrite;

    @Option(
            names = "--compare",
            description = "With --match: copy nothing, and list the matching keys that differ.")
    private boolean compare;

    @Option(
            names = "--follow",
            description =
                    "Copy a busy Redis or Valkey as its replica, until you type 'cutover'. Then pause"
                            + " its writes, verify the last changes, and exit.")
    private boolean follow;

    @Option(
            names = "--cutover-file",
            paramLabel = "FILE",
            description = "With --follow: cut over when this file appears, and read no input.")
    private @Nullable Path cutoverFile;

    @Option(
            names = "--pause",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description =
                    "With --follow: how long the source's writes stay paused after a successful cutover. Default: until you stop the source, or run CLIENT UNPAUSE on it.")
    private @Nullable Duration pause;

    @Option(
            names = "--no-pause",
            description =
                    "With --follow: do not pause the source. Stop its writers before the cutover.")
    private boolean noPause;

    @Option(
            names = "--failover-disabled",
            description =
                    "With --follow: pause the source although it has replicas or Sentinel. You"
                            + " ensure that no replica is promoted from the cutover on.")
    private boolean failoverDisabled;

    @Option(
            names = "--accept-refused",
            paramLabel = "COMMAND",
            split = ",",
            description =
                    "Succeed although the target lacks or refuses these commands, or runs them differently, because"
                            + " the application will no longer send them.")
    private List<String> acceptedRefusals = new ArrayList<>();

    @Option(
            names = "--assume-idle",
            description =
                    "Succeed although the source has no INFO commandstats, which would show its writes.")
    private boolean assumesIdle;

    @Option(
            names = "--source-password-file",
            paramLabel = "FILE",
            description =
                    "File with the source's password. Default: the environment variable"
                            + " LOGKV_SOURCE_PASSWORD, or no password.")
    private @Nullable Path sourcePassword;

    @Option(
            names = "--source-tls-ca",
            paramLabel = "FILE",
            description =
                    "PEM file with the issuer of the source's certificates. Default: the"
                            + " authorities that Java trusts.")
    private @Nullable Path sourceAuthorities;

    @Option(
            names = "--source-tls-cert",
            paramLabel = "FILE",
            description = "PEM file with a client certificate, if the source requires one.")
    private @Nullable Path sourceCertificates;

    @Option(
            names = "--source-tls-key",
            paramLabel = "FILE",
            description = "PEM file with that certificate's private key, unencrypted.")
    private @Nullable Path sourceKey;

    @Option(
            names = "--target-password-file",
            paramLabel = "FILE",
            description = "As for the source. Default: LOGKV_TARGET_PASSWORD, or no password.")
    private @Nullable Path targetPassword;

    @Option(names = "--target-tls-ca", paramLabel = "FILE", description = "As for the source.")
    private @Nullable Path targetAuthorities;

    @Option(names = "--target-tls-cert", paramLabel = "FILE", description = "As for the source.")
    private @Nullable Path targetCertificates;

    @Option(names = "--target-tls-key", paramLabel = "FILE", description = "As for the source.")
    private @Nullable Path targetKey;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description =
                    "How long to wait for a reply, and to retry after a failure. Default: 60s.")
    private Duration timeout = Duration.ofMinutes(1);

    @Option(names = "--json", description = "Print the result as one JSON object.")
    private boolean json;

    @Mixin private QuietArgument quiet;

    @Override
    public Integer call() throws IOException {
        Streams streams = context.streams();
        var sourceFiles =
                new Login.Secrets(sourcePassword, sourceAuthorities, sourceCertificates, sourceKey);
        var targetFiles =
                new Login.Secrets(targetPassword, targetAuthorities, targetCertificates, targetKey);
        checkOptions();
        Login from = isFile() ? null : Login.of("source", source, sourceFiles, streams);
        Login to = Login.of("target", target, targetFiles, streams);
        var databases = new Databases(from == null ? null : from.database, to.database, selection);
        Report report;
        try (var migration =
                        new Migration(to, databases, timeout, replace, streams, quiet.isSet());
                var interrupts = new InterruptReporter(streams, migration::state)) {
            report = migration.report;
            report.accept(acceptedRefusals, assumesIdle);
            if (interrupts.run(() -> migration.run(() -> copy(migration, from))) != ExitCodes.OK) {
                return ExitCodes.INTERRUPTED;
            }
        }
        if (json) {
            streams.out().line(report.json());
        } else if (!quiet.isSet()) {
            streams.out().line(report.summary());
        }
        return report.hasProblems() ? ExitCodes.ABSENT : ExitCodes.OK;
    }

    private void checkOptions() {
        if (!follow && (cutoverFile != null || pause != null || noPause)) {
            throw CommandFailure.usage("--cutover-file, --pause and --no-pause need --follow");
        }
        if (!follow && failoverDisabled) {
            throw CommandFailure.usage("--failover-disabled needs --follow");
        }
        if (pause != null && (noPause || pause.toSeconds() < 1)) {
            throw CommandFailure.usage(
                    "--pause must be at least 1s, and cannot be combined with --no-pause");
        }
        if (pattern == null ? overwrite || compare : overwrite && compare) {
            throw CommandFailure.usage(
                    "--overwrite and --compare need --match, and cannot be combined");
        }
        if (pattern != null && replace) {
            throw CommandFailure.usage(
                    "--match cannot be combined with --replace, which empties the target; --overwrite replaces only the matching keys");
        }
        if (pattern != null && (follow || isFile())) {
            throw CommandFailure.usage(
                    "--match needs an idle server as the source, not a file or --follow");
        }
        if (healthCounter != null && (follow || isFile())) {
            throw CommandFailure.usage("--health-counter cannot be used with a file or --follow");
        }
        if (follow && isFile()) {
            throw CommandFailure.usage("--follow needs a server as the source, not a file");
        }
    }

    /**
     * Returns whether the source argument names an RDB file. Any other source is treated as a URL,
     * which may contain a password and is never printed.
     */
    private boolean isFile() {
        return !source.contains("://") && (source.endsWith(".rdb") || new File(source).exists());
    }

    private void copy(Migration migration, @Nullable Login from) throws IOException {
        if (from == null) {
            FileCopy.run(migration, Path.of(source));
        } else if (follow) {
            var request = new CutoverRequest(cutoverFile, context.streams());
            Duration time = noPause ? null : Objects.requireNonNullElse(pause, Cutover.ENDLESS);
            var options = new Cutover.Options(time, failoverDisabled);
            new Follower(migration, from, request, options).run();
        } else if (pattern != null) {
            new ScanCopy(migration, from, healthCounter)
                    .run(new Match(pattern, overwrite, compare));
        } else {
            new ScanCopy(migration, from, healthCounter).run();
        }
    }
}
