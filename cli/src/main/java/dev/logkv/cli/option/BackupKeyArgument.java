package dev.logkv.cli.option;

import dev.logkv.Backup;
import dev.logkv.BackupCipher;
import dev.logkv.cli.command.CommandFailure;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --backup-key-file}, and the repository that it opens. */
public final class BackupKeyArgument {

    @Option(
            names = "--backup-key-file",
            paramLabel = "FILE",
            description =
                    "Keys of encrypted backups, one per line, as from 'openssl rand -hex 32'. The first encrypts, and all decrypt. Default: LOGKV_BACKUP_KEY_FILE.")
    private @Nullable Path file;

    public boolean isSet() {
        return file != null;
    }

    /**
     * Returns the repository at a path or URL. The key file is read only once, so it may be a pipe.
     */
    public Backup open(BackupLocation location) {
        Backup backup = Backup.at(location.text());
        String named = System.getenv().getOrDefault("LOGKV_BACKUP_KEY_FILE", "").strip();
        if (file == null && !named.isEmpty()) {
            file = Path.of(named);
        }
        try {
            return file == null ? backup : backup.encrypted(BackupCipher.ofKeyFile(file));
        } catch (IllegalArgumentException e) {
            throw CommandFailure.badInput(String.valueOf(e.getMessage()));
        } catch (UncheckedIOException e) {
            throw CommandFailure.badInput(
                    "cannot read the key file "
                            + file
                            + ": "
                            + switch (e.getCause()) {
                                case NoSuchFileException _ -> "no such file";
                                case AccessDeniedException _ -> "permission denied";
                                case null, default -> e.getMessage();
                            });
        }
    }
}
