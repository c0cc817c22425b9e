package dev.logkv.cli.option;

import dev.logkv.Backup;
import picocli.CommandLine.Option;

/** The option {@code --backup-single-writer}. */
public final class SingleWriterArgument {
    @Option(
            names = "--backup-single-writer",
            description =
                    "Write backups without conditional requests, for an object store that lacks them. Two writers at once can then corrupt the backups.")
    private boolean isSet;

    public Backup applyTo(Backup repository) {
        return isSet ? repository.asOnlyWriter() : repository;
    }
}
