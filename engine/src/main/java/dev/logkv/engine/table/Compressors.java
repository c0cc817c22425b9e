package dev.logkv.engine.table;

import dev.logkv.BlockCompressor;
import dev.logkv.Compression;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/** Finds block compressors among the installed modules, with {@link ServiceLoader}. */
public final class Compressors {

    /**
     * Thrown if a table or an option needs a compressor that is not installed. The message names
     * the module to add.
     */
    public static final class Missing extends IllegalStateException {

        private static final long serialVersionUID = 1;

        private Missing(String message) {
            super(message);
        }
    }

    private Compressors() {}

    /**
     * Returns the compressor for new tables, or null for no compression.
     *
     * @throws Missing if its module is not installed
     */
    public static @Nullable BlockCompressor of(Compression compression) {
        return switch (compression) {
            case NONE -> null;
            case LZ4 -> find(compression.id(), "the options ask for LZ4 compression");
        };
    }

    /**
     * Returns the compressor needed to read a table, or null if it needs none.
     *
     * @param id the compressor id in the table's footer, or 0
     * @throws Missing if no installed compressor has that id
     */
    static @Nullable BlockCompressor forReading(byte id, String name) {
        return id == 0
                ? null
                : find(
                        id,
                        name
                                + " is compressed with "
                                + (id == Compression.LZ4.id() ? "LZ4" : "algorithm " + id));
    }

    private static BlockCompressor find(byte id, String reason) {
        // Not the context class loader: that of an engine thread may be arbitrary.
        for (BlockCompressor compressor :
                ServiceLoader.load(BlockCompressor.class, BlockCompressor.class.getClassLoader())) {
            if (compressor.id() == id) {
                return compressor;
            }
        }
        throw new Missing(
                reason
                        + ": add "
                        + (id == Compression.LZ4.id()
                                ? "dev.logkv:logkv-lz4"
                                : "a module with its BlockCompressor")
                        + " to the class path or module path");
    }
}
