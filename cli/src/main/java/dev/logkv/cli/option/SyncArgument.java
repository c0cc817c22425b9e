package dev.logkv.cli.option;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import picocli.CommandLine.Option;

/** How safe each write of a command is. */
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

    /** Waits for the device after a write that does not do so itself. */
    public void after(LogKV db) {
        if (sync) {
            db.sync();
        }
    }
}
