package dev.logkv.cli.serve;

import dev.logkv.Backup;
import dev.logkv.ContinuousBackup;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.option.BackupKeyArgument;
import dev.logkv.cli.option.BackupLocation;
import dev.logkv.cli.option.DurationConverter;
import dev.logkv.cli.option.SingleWriterArgument;
import dev.logkv.cli.option.SizeConverter;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code serve} for continuous backups. */
final class BackupArguments {

    @Option(
            names = "--backup",
            paramLabel = "REPOSITORY",
            description =
                    "Back up continuously to s3://BUCKET/PREFIX or a directory. Give all nodes of a cluster the same.")
    private @Nullable BackupLocation location;

    @Mixin private BackupKeyArgument key = new BackupKeyArgument();

    @Option(
            names = "--backup-retention",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "How long each point in time stays restorable. Default: 7d.")
    private @Nullable Duration retention;

    @Option(
            names = "--backup-every",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Interval between backups of the tables. Default: 1h.")
    private @Nullable Duration every;

    @Option(
            names = "--backup-interval",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description =
                    "Interval between copies of the log, up to 1m. A longer one costs fewer requests. Default: 1s.")
    private @Nullable Duration interval;

    @Mixin private SingleWriterArgument writer = new SingleWriterArgument();

    @Option(
            names = "--backup-keep-log",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description =
                    "Disk space per store for log that awaits its backup during an outage. Default: 1 GiB.")
    private @Nullable Long logBytesMax;

    @Option(
            names = "--restore-if-empty",
            description =
                    "If DIR has no store, first restore the newest backup of --backup, if there is one.")
    boolean restores;

    @Option(
            names = "--backup-adopt",
            description =
                    "Take the repository over although it has newer backups of another copy or cluster. Give it for one start only.")
    private boolean adopts;

    private @Nullable Backup repository;

    /** Checks the options, and returns the repository, if one is given. */
    Optional<Backup> repository() {
        if (location == null
                && (restores
                        || adopts
                        || key.isSet()
                        || retention != null
                        || every != null
                        || interval != null
                        || writer.isSet()
                        || logBytesMax != null)) {
            throw CommandFailure.usage(
                    "--restore-if-empty and the --backup-* options need --backup");
        }
        if (location != null && repository == null) {
            Backup opened = writer.applyTo(key.open(location));
            repository = adopts ? opened.adopting() : opened;
        }
        return Optional.ofNullable(repository);
    }

    ContinuousBackup.Policy policy() {
        ContinuousBackup.Policy usual = ContinuousBackup.Policy.DEFAULT;
        return new ContinuousBackup.Policy(
                Objects.requireNonNullElse(retention, usual.retention()),
                Objects.requireNonNullElse(every, usual.every()),
                Objects.requireNonNullElse(logBytesMax, usual.logBytesMax()),
                Objects.requireNonNullElse(interval, usual.interval()));
    }
}
