package dev.logkv.engine.backup;

import dev.logkv.Backup;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives the engine's tools the repository of a {@link Backup}, which the public API hides. */
public final class BackupAccess {
    private static @Nullable Function<Backup, BackupRepository> reader;

    private BackupAccess() {}

    /** Receives the access from the constructor of {@link Backup}. */
    public static void setReader(Function<Backup, BackupRepository> function) {
        reader = function;
    }

    public static BackupRepository repositoryOf(Backup backup) {
        return Objects.requireNonNull(reader).apply(backup);
    }
}
