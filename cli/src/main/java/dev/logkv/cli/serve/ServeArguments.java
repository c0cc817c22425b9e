package dev.logkv.cli.serve;

import static dev.logkv.cli.serve.ServeOptions.BACKUP;
import static dev.logkv.cli.serve.ServeOptions.BACKUP_ADOPT;
import static dev.logkv.cli.serve.ServeOptions.BACKUP_EVERY;
import static dev.logkv.cli.serve.ServeOptions.BACKUP_INTERVAL;
import static dev.logkv.cli.serve.ServeOptions.BACKUP_KEEP_LOG;
import static dev.logkv.cli.serve.ServeOptions.BACKUP_KEY_FILE;
import static dev.logkv.cli.serve.ServeOptions.BACKUP_RETENTION;
import static dev.logkv.cli.serve.ServeOptions.BACKUP_SINGLE_WRITER;
import static dev.logkv.cli.serve.ServeOptions.CLUSTER_INIT;
import static dev.logkv.cli.serve.ServeOptions.CLUSTER_PEERS;
import static dev.logkv.cli.serve.ServeOptions.JOIN;

import dev.logkv.Backup;
import dev.logkv.ContinuousBackup;
import dev.logkv.server.ServerOptions.Builder;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** The values of the {@link ServeOptions} in a parsed command. */
final class ServeArguments {
    private final CommandSpec command;
    private final @Nullable String password;
    private @Nullable Backup repository;

    /** The password is from the environment or the configuration file; it has no flag. */
    ServeArguments(CommandSpec command, @Nullable String password) {
        this.command = command;
        this.password = password;
    }

    <T> @Nullable T find(ServeOption<T> option) {
        return option.valueIn(command);
    }

    <T> T get(ServeOption<T> option) {
        return Objects.requireNonNull(find(option));
    }

    <T> T get(ServeOption<T> option, T ifAbsent) {
        return Objects.requireNonNullElse(find(option), ifAbsent);
    }

    boolean has(ServeOption<?> option) {
        return option.isGivenIn(command);
    }

    @Nullable String password() {
        return password;
    }

    boolean foundsOrJoins() {
        return has(CLUSTER_INIT) || has(JOIN) || has(CLUSTER_PEERS);
    }

    /** Returns whether an option is given that any start of a node may have. */
    boolean describesNode() {
        return ServeOptions.all().stream().filter(ServeOption::isOfNode).anyMatch(this::has);
    }

    /** Checks all that the rows declare, and calls their setters. */
    void passTo(Builder options) {
        List<ServeOption<?>> all = ServeOptions.all();
        all.forEach(option -> option.checkNeeded(command, all));
        all.forEach(option -> option.pass(command, options));
    }

    /** Returns the repository of the backups, if one is given. It is opened only once. */
    Optional<Backup> repository() {
        if (has(BACKUP) && repository == null) {
            Backup opened =
                    get(BACKUP_SINGLE_WRITER).applyTo(get(BACKUP_KEY_FILE).open(get(BACKUP)));
            repository = has(BACKUP_ADOPT) ? opened.adopting() : opened;
        }
        return Optional.ofNullable(repository);
    }

    ContinuousBackup.Policy backupPolicy() {
        ContinuousBackup.Policy usual = ContinuousBackup.Policy.DEFAULT;
        return new ContinuousBackup.Policy(
                get(BACKUP_RETENTION, usual.retention()),
                get(BACKUP_EVERY, usual.every()),
                get(BACKUP_KEEP_LOG, usual.logBytesMax()),
                get(BACKUP_INTERVAL, usual.interval()));
    }
}
