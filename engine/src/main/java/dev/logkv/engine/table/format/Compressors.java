package dev.logkv.engine.table.format;

import dev.logkv.Compression;
import dev.logkv.engine.base.cache.CompressorMemory;
import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.compression.DictionaryCompressor;
import dev.logkv.engine.table.lz4.Lz4;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds block compressors among the installed modules, with {@link ServiceLoader}. */
public final class Compressors {

    /**
     * Thrown if a table or an option needs a compressor that is not installed, or cannot run. The
     * message names the remedy.
     */
    public static final class Missing extends IllegalStateException {

        private static final long serialVersionUID = 1;

        private Missing(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    private Compressors() {}

    /**
     * Returns the compressor for new tables, or null for no compression.
     *
     * @throws Missing if its module is not installed
     */
    public static @Nullable BlockCompressor of(Compression compression) {
        return compression == Compression.NONE
                ? null
                : find(compression.id(), "the options ask for " + compression + " compression");
    }

    /**
     * Returns the compressor needed to read a table, or null if it needs none.
     *
     * @param id the compressor id in the table's footer, or 0
     * @throws Missing if no installed compressor has that id
     */
    public static @Nullable BlockCompressor forReading(byte id, String name) {
        return id == 0 ? null : find(id, name + " is compressed with " + nameOf(id));
    }

    public static String nameOf(byte id) {
        return Stream.of(Compression.values())
                .filter(known -> known.id() == id)
                .map(Compression::name)
                .findAny()
                .orElse("algorithm " + id);
    }

    private static BlockCompressor find(byte id, String reason) {
        if (id == Compression.LZ4.id()) {
            return Lz4.PLAIN;
        }
        DictionaryCompressor shared = CompressorMemory.SHARED.get(id);
        if (shared != null) {
            return shared;
        }
        // Not the context class loader: that of an engine thread may be arbitrary.
        for (BlockCompressor compressor :
                ServiceLoader.load(BlockCompressor.class, BlockCompressor.class.getClassLoader())) {
            if (compressor.id() == id) {
                return compressor instanceof DictionaryCompressor found
                        ? share(found, reason)
                        : compressor;
            }
        }
        if (id != Compression.ZSTD.id()) {
            throw new Missing(
                    reason + ", which this release does not know: use the release that wrote it",
                    null);
        }
        throw new Missing(
                "%s: add dev.logkv:logkv-zstd to the class path or module path. If a fat jar contains it, merge the modules' files META-INF/services/%s"
                        .formatted(reason, BlockCompressor.class.getName()),
                null);
    }

    private static DictionaryCompressor share(DictionaryCompressor found, String reason) {
        try {
            found.initialize();
        } catch (IllegalStateException e) {
            throw new Missing(reason + ": " + e.getMessage(), e);
        }
        return CompressorMemory.SHARED.computeIfAbsent(found.id(), _ -> found);
    }
}
