package dev.logkv.zstd;

import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.util.Native;

/** Loads Zstandard's shared library, which {@code zstd-jni} unpacks into a temporary file. */
final class NativeLibrary {

    private NativeLibrary() {}

    /**
     * Loads the library, unless it is loaded.
     *
     * @throws IllegalStateException with the remedy, if it cannot be loaded
     */
    static void load() {
        try {
            Native.load();
        } catch (NoClassDefFoundError e) {
            throw new IllegalStateException(
                    "add com.github.luben:zstd-jni to the class path or module path", e);
        } catch (IllegalCallerException e) {
            throw denied(e);
        } catch (LinkageError | RuntimeException e) {
            String temporary = System.getProperty("java.io.tmpdir");
            throw new IllegalStateException(
                    "cannot load the Zstandard library from "
                            + System.getProperty("ZstdTempFolder", temporary)
                            + " ("
                            + String.valueOf(e.getMessage()).replace('\n', ' ')
                            + "); if that directory is read-only or mounted noexec, choose another"
                            + " with -Djava.io.tmpdir",
                    e);
        }
        try {
            // On Java 22 and later, the first call links the functions, which the JVM may deny.
            new ZstdDecompressCtx().close();
        } catch (LinkageError e) {
            throw denied(e);
        }
    }

    private static IllegalStateException denied(Throwable cause) {
        return new IllegalStateException(
                "Zstandard needs the JVM option --enable-native-access=ALL-UNNAMED, or on the"
                        + " module path --enable-native-access=com.github.luben.zstd_jni",
                cause);
    }
}
