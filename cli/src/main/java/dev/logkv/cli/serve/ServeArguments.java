package dev.logkv.cli.serve;

import static dev.logkv.cli.serve.ServeOption.BACKUP;
import static dev.logkv.cli.serve.ServeOption.BACKUP_ADOPT;
import static dev.logkv.cli.serve.ServeOption.BACKUP_EVERY;
import static dev.logkv.cli.serve.ServeOption.BACKUP_INTERVAL;
import static dev.logkv.cli.serve.ServeOption.BACKUP_KEEP_LOG;
import static dev.logkv.cli.serve.ServeOption.BACKUP_KEY_FILE;
import static dev.logkv.cli.serve.ServeOption.BACKUP_RETENTION;
import static dev.logkv.cli.serve.ServeOption.BACKUP_SINGLE_WRITER;
import static dev.logkv.cli.serve.ServeOption.CLUSTER_INIT;
import static dev.logkv.cli.serve.ServeOption.CLUSTER_PEERS;
import static dev.logkv.cli.serve.ServeOption.JOIN;
import static dev.logkv.cli.serve.ServeOption.RESTORE_IF_EMPTY;

import dev.logkv.Backup;
import dev.logkv.ContinuousBackup;
import dev.logkv.cli.config.RedisSettings;
import dev.logkv.cli.option.BackupKeyArgument;
import dev.logkv.cli.option.BackupLocation;
import dev.logkv.cli.option.SingleWriterArgument;
import dev.logkv.server.ServerOptions;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** The values of the {@link ServeOption}s in a parsed command. */
final class ServeArguments {
    private final CommandSpec command;
    private final @Nullable String password;
    private final @Nullable RedisSettings redis;
    private @Nullable Backup repository;

    /**
     * Wraps a parsed command.
     *
     * @param password the password from the environment or the configuration file, or null; there
     *     is no flag for it
     */
    ServeArguments(CommandSpec command, @Nullable String password, @Nullable RedisSettings redis) {
        this.command = command;
        this.password = password;
        this.redis = redis;
    }

    <T> @Nullable T find(ServeOption option, Class<T> type) {
        return type.cast(option.valueIn(command));
    }

    /**
     * Returns the value of an option that must have one: either it was given, or its value is a
     * picocli mixin, which always exists.
     */
    <T> T get(ServeOption option, Class<T> type) {
        return Objects.requireNonNull(find(option, type));
    }

    @SuppressWarnings("unchecked") // callers pass a default of the option's type
    <T> T orElse(ServeOption option, T ifAbsent) {
        return (T) Objects.requireNonNullElse(option.valueIn(command), ifAbsent);
    }

    boolean has(ServeOption option) {
        return option.isGivenIn(command);
    }

    @Nullable String password() {
        return password;
    }

    /** Returns the settings of the {@code redis-server} that this server stands in for, if any. */
    Optional<RedisSettings> redis() {
        return Optional.ofNullable(redis);
    }

    boolean foundsOrJoins() {
        return has(CLUSTER_INIT) || has(JOIN) || has(CLUSTER_PEERS);
    }

    /**
     * Returns whether an option for cluster nodes only, such as {@code --raft-port}, is given.
     * Options that create, join or recover a cluster do not count.
     */
    boolean describesNode() {
        return Stream.of(ServeOption.values()).filter(ServeOption::isOfNode).anyMatch(this::has);
    }

    /** Checks each option's dependencies and range, and passes its value to the builder. */
    void passTo(ServerOptions.Builder options) {
        Stream.of(ServeOption.values()).forEach(option -> option.checkNeeded(command));
        Stream.of(ServeOption.values()).forEach(option -> option.pass(command, options));
    }

    /** Returns the repository of the backups, if one is given. It is opened only once. */
    Optional<Backup> repository() {
        if (has(BACKUP) && repository == null) {
            Backup plain =
                    get(BACKUP_KEY_FILE, BackupKeyArgument.class)
                            .open(get(BACKUP, BackupLocation.class));
            Backup opened = get(BACKUP_SINGLE_WRITER, SingleWriterArgument.class).applyTo(plain);
            repository = has(BACKUP_ADOPT) ? opened.adopting() : opened;
        }
        return Optional.ofNullable(repository);
    }

    /** Returns the action of {@code --restore-if-empty}, if that is given. */
    Optional<Consumer<Path>> restore() {
        return repository()
                .filter(_ -> has(RESTORE_IF_EMPTY))
                .map(from -> new StartupRestore(from, foundsOrJoins()));
    }

    ContinuousBackup.Policy backupPolicy() {
        ContinuousBackup.Policy usual = ContinuousBackup.Policy.DEFAULT;
        return new ContinuousBackup.Policy(
                orElse(BACKUP_RETENTION, usual.retention()),
                orElse(BACKUP_EVERY, usual.every()),
                orElse(BACKUP_KEEP_LOG, usual.logBytesMax()),
                orElse(BACKUP_INTERVAL, usual.interval()));
    }
}
