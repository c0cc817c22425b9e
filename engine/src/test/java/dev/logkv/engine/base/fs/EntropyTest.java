package dev.logkv.engine.base.fs;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.build.ChildJvm;
import java.io.File;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class EntropyTest {

    @Test
    @EnabledOnOs(OS.LINUX)
    void firstUse_withoutFreeDescriptor_failsAndLeavesTheProcessIntact(@TempDir Path temp)
            throws Exception {
        LogKV.open(temp.resolve("store")).close(); // opening it again needs no random id
        String classPath = engineJar(temp) + File.pathSeparator + location(Application.class);

        try (var child =
                ChildJvm.start(
                        List.of(), classPath, Application.class, List.of(), temp.toString())) {
            assertThat(child.limited(child::lines))
                    .satisfiesExactly(
                            line -> assertThat(line).startsWith("cannot generate a random id"),
                            line -> assertThat(line).isEqualTo("SHA-256"));
        }
        assertThat(temp.resolve("checkpoint")).isNotEmptyDirectory();
    }

    /** Loading a class from a directory would itself need a descriptor. */
    private static Path engineJar(Path temp) throws Exception {
        Path classes = location(LogKV.class);
        if (!Files.isDirectory(classes)) {
            return classes;
        }
        Path jar = temp.resolve("engine.jar");
        String[] arguments = {"-c0f", jar.toString(), "-C", classes.toString(), "dev"};
        assertThat(
                        ToolProvider.findFirst("jar")
                                .orElseThrow()
                                .run(System.out, System.err, arguments))
                .isZero();
        return jar;
    }

    private static Path location(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    /** Asks for a checkpoint during a shortage of descriptors, and again after it. */
    static final class Application {
        private static final int RLIMIT_NOFILE = 7;

        public static void main(String[] arguments) throws Throwable {
            Path checkpoint = Path.of(arguments[0], "checkpoint");
            MethodHandle setLimit = function("setrlimit");
            MemorySegment usual = Arena.global().allocate(2 * Long.BYTES, Long.BYTES);
            call(function("getrlimit"), usual);
            MemorySegment none =
                    Arena.global().allocate(2 * Long.BYTES, Long.BYTES).copyFrom(usual);
            none.set(JAVA_LONG, 0, 0);
            try (LogKV db = LogKV.open(Path.of(arguments[0], "store"))) {
                call(setLimit, none);
                try {
                    db.checkpoint(checkpoint);
                } catch (LogKVException.Io e) {
                    System.out.println(e.getMessage());
                }
                call(setLimit, usual);
                db.checkpoint(checkpoint);
                System.out.println(MessageDigest.getInstance("SHA-256").getAlgorithm());
            }
        }

        @SuppressWarnings("restricted")
        private static MethodHandle function(String name) {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(
                    linker.defaultLookup().find(name).orElseThrow(),
                    FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS));
        }

        private static void call(MethodHandle function, MemorySegment limits) throws Throwable {
            if ((int) function.invokeExact(RLIMIT_NOFILE, limits) != 0) {
                throw new AssertionError("cannot read or set the limit of open files");
            }
        }
    }
}
