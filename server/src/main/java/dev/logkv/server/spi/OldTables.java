package dev.logkv.server.spi;

import dev.logkv.Resources;
import dev.logkv.engine.tool.EngineTools;
import java.util.function.BooleanSupplier;

/**
 * Gives the cluster, which runs on the class path, an engine tool that only named modules can use.
 */
public final class OldTables {
    private OldTables() {}

    /** See {@link EngineTools#keepOldTables}. */
    public static void keepWhile(Resources resources, BooleanSupplier condition) {
        EngineTools.keepOldTables(resources, condition);
    }
}
