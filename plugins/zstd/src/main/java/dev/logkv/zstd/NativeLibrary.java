package dev.logkv.zstd;

import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.util.Native;
import java.lang.foreign.SymbolLookup;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;

/**
 * Loads Zstandard's shared library, which {@code zstd-jni} unpacks into a temporary file. A program
 * may have resolved any version of {@code zstd-jni}, so this class also checks that it works.
 */
final class NativeLibrary {

    /** The newest version that uses JNI on every JVM, and the one that this module depends on. */
    static final String VERSION = "1.5.7-17";

    private static final String REMEDY = "; use com.github.luben:zstd-jni:" + VERSION;

    /** Symbols that copies of libzstd export, as in RocksDB, but {@code zstd-jni} 1.6 does not. */
    private static final List<String> FOREIGN_SYMBOLS =
            List.of("ZSTD_versionNumber", "ZSTD_compress", "ZSTD_decompressStream");

    private NativeLibrary() {}

    /**
     * Loads the library, unless it is loaded, and tests it.
     *
     * @throws IllegalStateException with the remedy, if it cannot be loaded or does not work
     */
    static void load() {
        try {
            refuseForeignSymbols();
        } catch (NoClassDefFoundError e) {
            throw new IllegalStateException(
                    "add com.github.luben:zstd-jni:"
                            + VERSION
                            + " to the class path or module path",
                    e);
        }
        link();
        try {
            SelfTest.run();
        } catch (LinkageError | RuntimeException e) {
            if (e.getCause() instanceof IllegalCallerException) {
                throw denied(e);
            }
            throw new IllegalStateException(
                    "this version of zstd-jni is too old, or does not work (" + e + ")" + REMEDY,
                    e);
        }
    }

    /**
     * Refuses a version that would mix the functions of two libraries, which crashes the JVM. The
     * versions from 1.5.7-20 on use no JNI, but look their functions up in all libraries of the
     * class loader, in an order that varies between starts. They do so at the first call, so a
     * library that is loaded after the {@link SelfTest} does no harm.
     */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    private static void refuseForeignSymbols() {
        boolean usesJni =
                Arrays.stream(ZstdCompressCtx.class.getDeclaredMethods())
                        .anyMatch(method -> Modifier.isNative(method.getModifiers()));
        if (usesJni) {
            return;
        }
        // This lookup sees only the libraries of its caller's class loader.
        SymbolLookup loaded = SymbolLookup.loaderLookup();
        if (ZstdCompressCtx.class.getClassLoader() != NativeLibrary.class.getClassLoader()
                || FOREIGN_SYMBOLS.stream().anyMatch(name -> loaded.find(name).isPresent())) {
            throw new IllegalStateException(
                    "this version of zstd-jni could call the Zstandard functions of another"
                            + " library in this process, such as RocksDB"
                            + REMEDY);
        }
    }

    private static void link() {
        try {
            Native.load();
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
    }

    private static IllegalStateException denied(Throwable cause) {
        return new IllegalStateException(
                "Zstandard needs the JVM option --enable-native-access=ALL-UNNAMED, or on the"
                        + " module path --enable-native-access=com.github.luben.zstd_jni",
                cause);
    }
}
