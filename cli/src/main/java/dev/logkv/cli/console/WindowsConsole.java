package dev.logkv.cli.console;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_CHAR;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/**
 * Writes to a Windows console with {@code WriteConsoleW}. That is independent of the console's code
 * page, and leaves it unchanged for later programs.
 */
@SuppressWarnings("restricted") // logkv.cmd and the jar's manifest enable native access
final class WindowsConsole {

    /** The argument of {@code GetStdHandle} for standard output. */
    static final int OUTPUT = -11;

    /** The argument of {@code GetStdHandle} for standard error. */
    static final int ERROR = -12;

    private final MemorySegment handle;
    private final MethodHandle writeConsole;

    private WindowsConsole(MemorySegment handle, MethodHandle writeConsole) {
        this.handle = handle;
        this.writeConsole = writeConsole;
    }

    /** Returns the console of a standard stream, or null if it has none, or that is unknown. */
    static @Nullable WindowsConsole of(int stream) {
        try (Arena arena = Arena.ofConfined()) {
            SymbolLookup kernel = SymbolLookup.libraryLookup("kernel32.dll", Arena.global());
            var handle =
                    (MemorySegment) link(kernel, "GetStdHandle", ADDRESS, JAVA_INT).invoke(stream);
            MethodHandle getMode = link(kernel, "GetConsoleMode", JAVA_INT, ADDRESS, ADDRESS);
            if ((int) getMode.invoke(handle, arena.allocate(JAVA_INT)) == 0) {
                return null;
            }
            return new WindowsConsole(
                    handle,
                    link(
                            kernel,
                            "WriteConsoleW",
                            JAVA_INT,
                            ADDRESS,
                            ADDRESS,
                            JAVA_INT,
                            ADDRESS,
                            ADDRESS));
        } catch (Throwable e) {
            return null; // native access is denied: assume a file
        }
    }

    private static MethodHandle link(
            SymbolLookup library, String name, MemoryLayout result, MemoryLayout... parameters) {
        return Linker.nativeLinker()
                .downcallHandle(
                        library.findOrThrow(name), FunctionDescriptor.of(result, parameters));
    }

    void write(char[] text) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment characters = arena.allocateFrom(JAVA_CHAR, text);
            MemorySegment count = arena.allocate(JAVA_INT);
            for (int done = 0; done < text.length; done += count.get(JAVA_INT, 0)) {
                MemorySegment rest = characters.asSlice(done * JAVA_CHAR.byteSize());
                if (!write(rest, text.length - done, count) || count.get(JAVA_INT, 0) == 0) {
                    throw new IOException("cannot write to the console");
                }
            }
        }
    }

    private boolean write(MemorySegment text, int length, MemorySegment count) throws IOException {
        try {
            return (int) writeConsole.invoke(handle, text, length, count, MemorySegment.NULL) != 0;
        } catch (Throwable e) {
            throw new IOException("cannot write to the console", e);
        }
    }
}
