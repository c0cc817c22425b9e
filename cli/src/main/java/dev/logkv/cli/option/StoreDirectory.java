package dev.logkv.cli.option;

import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.cli.command.Stores;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The directory that every command on a store begins with. */
public class StoreDirectory {

    /** Label of the parameter; the shell knows it by this and leaves it out. */
    public static final String DIRECTORY = "DIR";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Parameters(index = "0", paramLabel = DIRECTORY, description = "Directory of the store.")
    private Path directory;

    /** Returns the directory. */
    public Path directory() {
        return directory;
    }

    /** Opens the store to be read only, also while another process writes to it. */
    public Stores.Session openToRead() {
        return stores().openToRead(directory());
    }

    /**
     * Returns the directory for work on a closed store; when there is no store, that is an error.
     */
    public Path existingDirectory() {
        Path existing = directory();
        DiskStores.checkHoldsStore(existing);
        return existing;
    }

    Stores stores() {
        return ((CommandContext) command.root().userObject()).stores();
    }
}
