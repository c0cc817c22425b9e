package dev.logkv.engine.backup;

import dev.logkv.Backup;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Gives the engine's tools the repository of a {@link Backup}, which the public API hides. */
public final class BackupAccess {
    private static @Nullable Function<Backup, BackupRepository> reader;
    private static @Nullable UnaryOperator<Backup> chooser;

    private BackupAccess() {}

    /** Receives the access from the constructor of {@link Backup}. */
    public static void set(Function<Backup, BackupRepository> read, UnaryOperator<Backup> choose) {
        reader = read;
        chooser = choose;
    }

    public static BackupRepository repositoryOf(Backup backup) {
        return Objects.requireNonNull(reader).apply(backup);
    }

    /** See {@link BackupRepository#ofOneCluster}. */
    public static Backup ofOneCluster(Backup backup) {
        return Objects.requireNonNull(chooser).apply(backup);
    }
}
