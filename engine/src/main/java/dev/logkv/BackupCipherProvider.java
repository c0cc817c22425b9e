package dev.logkv;

import java.io.IOException;
import java.nio.file.Path;

/** The service behind {@link BackupCipher#ofKeyFile}. */
public interface BackupCipherProvider {
    /** Reads a key file. */
    BackupCipher read(Path file) throws IOException;
}
