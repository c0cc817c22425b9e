package dev.logkv.cli.migrate;

import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.InterruptReporter;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.DurationConverter;
import dev.logkv.cli.option.QuietArgument;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * The {@code migrate} command. It names no class of the server or of Jedis, because the help loads
 * it without their jars.
 */
@Command(
        name = "migrate",
        header = "Copy all data from one Redis or LogKV server to another.",
        sortOptions = false,
        description = {
            "Each side may be Redis, Valkey or LogKV, standalone or a cluster. Copies the keys of"
                    + " all databases with their deadlines, and LogKV's ordinary buckets. Then"
                    + " reads both sides again and compares them.",
            "The source must be idle: stop its writers first. It is only read. The exit code is 1"
                    + " if anything was not copied or differs, or if the source was written to."
        },
        footer = {
            "",
            "Examples:",
            "  logkv migrate redis://127.0.0.1:6379 redis://127.0.0.1:6380",
            "  logkv migrate rediss://reader@old redis://new --source-password-file old.txt"
        })
public final class MigrateCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;

    @Parameters(
            index = "0",
            paramLabel = "SOURCE",
            description =
                    "redis://[USER@]HOST[:PORT], or rediss:// for TLS. For a cluster, any node.")
    private String source;

    @Parameters(index = "1", paramLabel = "TARGET", description = "Like SOURCE.")
    private String target;

    @Option(
            names = "--replace",
            description =
                    "First delete all keys of the target, and its buckets' entries if the source"
                            + " is LogKV. Needed to repeat an interrupted run.")
    private boolean replace;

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
        Login from = Login.of("source", source, sourceFiles, streams);
        Login to = Login.of("target", target, targetFiles, streams);
        Report report;
        try (var migration = new Migration(from, to, timeout, streams, quiet.isSet());
                var interrupts = new InterruptReporter(streams, migration::state)) {
            report = migration.report();
            if (interrupts.run(() -> migration.run(replace)) != ExitCodes.OK) {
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
}
