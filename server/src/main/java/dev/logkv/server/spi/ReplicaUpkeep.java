package dev.logkv.server.spi;

import dev.logkv.LogKV;
import dev.logkv.engine.serving.Upkeep;
import java.util.function.LongSupplier;

/** A replica's {@link Upkeep}, for the cluster module, which sees no internals of the engine. */
public final class ReplicaUpkeep {
    private final Upkeep upkeep = new Upkeep();

    public ReplicaUpkeep() {}

    /** See {@link Upkeep#write}. */
    public void write(LogKV store, LongSupplier write) {
        upkeep.write(store, write);
    }

    /** See {@link Upkeep#sequence}. */
    public static long sequence(LogKV store) {
        return Upkeep.sequence(store);
    }

    public Upkeep forBackup() {
        return upkeep;
    }
}
