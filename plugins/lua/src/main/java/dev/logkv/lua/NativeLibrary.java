package dev.logkv.lua;

import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Loads Lua's shared library from the class path, once per process. */
final class NativeLibrary {
    // Linux's constants of dlfcn.h.
    private static final long RTLD_DEFAULT = 0;
    private static final long RTLD_NOW = 2;

    private static @Nullable SymbolLookup symbols;

    private NativeLibrary() {}

    /**
     * Returns the library's symbols.
     *
     * @throws IllegalStateException if it cannot be loaded
     */
    static synchronized SymbolLookup load() {
        if (symbols == null) {
            String name = fileName(System.getProperty("os.name"), System.getProperty("os.arch"));
            symbols = load(name, Path.of(System.getProperty("java.io.tmpdir")));
        }
        return symbols;
    }

    /** Returns the name of the library, if this platform has one. */
    static String fileName(String system, String architecture) {
        String processor =
                switch (architecture) {
                    case "amd64", "x86_64" -> "64";
                    case "aarch64" -> "arm64";
                    default -> null;
                };
        if (!(system.equals("Linux") || system.startsWith("Mac")) || processor == null) {
            throw new IllegalStateException(
                    "scripts need Linux or macOS on x86-64 or AArch64; there is no Lua library for "
                            + system
                            + " on "
                            + architecture);
        }
        return System.mapLibraryName("lua51" + processor);
    }

    /**
     * Copies the library from the class path into a directory, and loads the copy. The copy is
     * deleted at once; its mapping stays valid.
     */
    static SymbolLookup load(String name, Path directory) {
        try (InputStream content = NativeLibrary.class.getResourceAsStream("/" + name)) {
            if (content == null) {
                throw new IllegalStateException(
                        "the Lua library "
                                + name
                                + " is not on the class path; add the jar"
                                + " org.infinispan:infinispan-lua51-platform:natives-desktop");
            }
            Path copy = Files.createTempFile(directory, "logkv-", name);
            try {
                Files.write(copy, content.readAllBytes());
                return open(copy);
            } finally {
                Files.delete(copy);
            }
        } catch (IOException e) {
            throw new IllegalStateException(
                    "cannot unpack the Lua library into "
                            + directory
                            + " ("
                            + e
                            + "); choose another directory with -Djava.io.tmpdir",
                    e);
        }
    }

    @SuppressWarnings("restricted") // the purpose of this module
    static SymbolLookup open(Path library) {
        try {
            if (System.getProperty("os.name").equals("Linux")) {
                bindToItself(library);
            }
            return SymbolLookup.libraryLookup(library, Arena.global());
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException(
                    "cannot load the Lua library from "
                            + library.getParent()
                            + "; if that is mounted noexec, choose another directory with"
                            + " -Djava.io.tmpdir. On Linux, the library needs glibc and libstdc++",
                    e);
        } catch (IllegalCallerException e) {
            throw new IllegalStateException(
                    "scripts need the JVM option --enable-native-access=ALL-UNNAMED", e);
        }
    }

    /**
     * Loads the library, and resolves the calls between its functions at once. Linux prefers global
     * symbols for these calls, so another Lua that is preloaded, or that JNA has loaded, would take
     * them over and crash the JVM. Libraries that the JVM itself loads have no global symbols.
     *
     * @throws IllegalStateException if the process already has such symbols
     */
    @SuppressWarnings("restricted") // the purpose of this module
    private static void bindToItself(Path library) {
        // Without native access, fail here. The initializer of Native would wrap the exception.
        var _ = MemorySegment.NULL.reinterpret(0);
        try (Arena arena = Arena.ofConfined()) {
            long symbol = arena.allocateFrom("lua_newstate").address();
            if (Native.enter(Native.libc("dlsym"), RTLD_DEFAULT, symbol, 0, 0) != 0) {
                throw new IllegalStateException(
                        "another Lua library in this process has global symbols, which would"
                                + " replace those of the server's own. Load that library with"
                                + " RTLD_LOCAL, or after the server has started");
            }
            long path = arena.allocateFrom(library.toString()).address();
            // The caller's own lookup gets the same handle, or reports the failure.
            var _ = Native.enter(Native.libc("dlopen"), path, RTLD_NOW, 0, 0);
        }
    }
}
