package dev.logkv.cli.command;

import dev.logkv.LogKV;
import java.nio.file.Path;

/** Where a command gets its store from: the disk, or the shell that has it open already. */
public interface Stores {

    /** Opens the store in a directory, and creates it when there is none. */
    Session open(Path directory);

    /**
     * Opens the store in a directory.
     *
     * @throws CommandFailure if there is none; nothing is created
     */
    Session openExisting(Path directory);

    /**
     * Opens the store in a directory to be read only, whoever else has it open.
     *
     * @throws CommandFailure if there is none
     */
    default Session openToRead(Path directory) {
        return openExisting(directory);
    }

    /** A store for the time of one command. */
    interface Session extends AutoCloseable {

        /** The store; valid until {@link #close}. */
        LogKV db();

        /** Returns whether it was opened to be read only, so that nothing is going on in it. */
        default boolean isReadOnly() {
            return false;
        }

        /** Gives the store back. */
        @Override
        void close();
    }
}
