package dev.logkv.cli.option;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import picocli.CommandLine.Option;

/** The option {@code --sync}, which selects the durability of a command's writes. */
public final class SyncArgument {

    @Option(
            names = "--sync",
            description =
                    "Fsync each write before continuing. Without this, a write survives a"
                            + " process crash immediately, but a power loss only after about a second"
                            + " or once the store is closed.")
    private boolean sync;

    public Durability durability() {
        return sync ? Durability.SYNC : Durability.BUFFERED;
    }

    /** Syncs if requested, after an operation that takes no durability argument. */
    public void after(LogKV db) {
        if (sync) {
            db.sync();
        }
    }
}
