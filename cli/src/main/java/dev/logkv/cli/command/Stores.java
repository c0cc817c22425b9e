package dev.logkv.cli.command;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import java.nio.file.Path;

/** The source of a command's store: the disk, or the shell, which already has it open. */
public interface Stores {

    /** Opens the store in a directory, creating it if necessary. */
    Session open(Path directory);

    /**
     * Opens the store in a directory.
     *
     * @throws CommandFailure if there is none; nothing is created
     */
    Session openExisting(Path directory);

    /**
     * Opens the store in a directory read-only, even if another process has it open.
     *
     * @throws CommandFailure if there is none
     */
    default Session openToRead(Path directory) {
        return openExisting(directory);
    }

    /**
     * Returns a source whose stores write new tables with the given compression, instead of the one
     * that they already use.
     *
     * @throws CommandFailure if the store is already open
     */
    default Stores withCompression(Compression compression) {
        throw CommandFailure.usage(
                "--compression cannot change an open store; run the command outside the shell");
    }

    /** Access to a store for the duration of one command. */
    interface Session extends AutoCloseable {

        /** Returns the store, which is valid until {@link #close}. */
        LogKV db();

        /** Returns whether the store was opened read-only, and so runs no background work. */
        default boolean isReadOnly() {
            return false;
        }

        /** Releases the store. */
        @Override
        void close();
    }
}
