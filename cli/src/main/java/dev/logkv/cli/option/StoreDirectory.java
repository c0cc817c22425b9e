package dev.logkv.cli.option;

import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.cli.command.Stores;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The store directory, the first parameter of every command that works on a store. */
public class StoreDirectory {

    /** The label of the parameter. The shell uses it to find and hide the parameter. */
    public static final String DIRECTORY = "DIR";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Parameters(index = "0", paramLabel = DIRECTORY, description = "Directory of the store.")
    private Path directory;

    /** Returns the directory. */
    public Path directory() {
        return directory;
    }

    /** Opens the store read-only, even while another process writes to it. */
    public Stores.Session openToRead() {
        return stores().openToRead(directory());
    }

    /** Returns the directory without opening the store, and fails if it contains none. */
    public Path existingDirectory() {
        Path existing = directory();
        DiskStores.checkHoldsStore(existing);
        return existing;
    }

    Stores stores() {
        return ((CommandContext) command.root().userObject()).stores();
    }
}
