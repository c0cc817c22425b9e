package dev.logkv.lua;

import static dev.logkv.build.Needs.Capability.LUA;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.build.ChildJvm;
import dev.logkv.build.Needs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class NativeLibraryTest {
    @TempDir private Path directory;

    @Test
    @Needs(LUA)
    void fileName_forEverySupportedPlatform_isOnTheClassPath() {
        for (String architecture : List.of("amd64", "x86_64", "aarch64")) {
            String name = NativeLibrary.fileName("Mac OS X", architecture);
            String stem = "/" + name.substring(0, name.indexOf('.'));

            assertThat(NativeLibrary.fileName("Linux", architecture)).isEqualTo(name);
            assertThat(getClass().getResource(stem + ".so")).isNotNull();
            assertThat(getClass().getResource(stem + ".dylib")).isNotNull();
        }
    }

    @Test
    void fileName_forOtherPlatform_namesIt() {
        assertThatThrownBy(() -> NativeLibrary.fileName("Linux", "riscv64"))
                .hasMessageContaining("no Lua library for Linux on riscv64");
        assertThatThrownBy(() -> NativeLibrary.fileName("Windows 11", "amd64"))
                .hasMessageContaining("need Linux or macOS");
    }

    @Test
    @Needs(LUA)
    void load_leavesNoFile() {
        String name =
                NativeLibrary.fileName(
                        System.getProperty("os.name"), System.getProperty("os.arch"));

        assertThat(NativeLibrary.load(name, directory).find("lua_pcall")).isPresent();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @Needs(LUA)
    @EnabledOnOs(OS.LINUX)
    void load_besideALuaWithGlobalSymbols_isRefused() throws IOException {
        String name = NativeLibrary.fileName("Linux", System.getProperty("os.arch"));
        Path other = directory.resolve(name);
        try (InputStream content = requireNonNull(getClass().getResourceAsStream("/" + name))) {
            Files.copy(content, other);
        }
        List<String> preloading = List.of("env", "LD_PRELOAD=" + other);
        String classPath = System.getProperty("java.class.path");

        try (ChildJvm child = ChildJvm.start(preloading, classPath, Loader.class, List.of())) {
            assertThat(child.lines()).singleElement().asString().contains("RTLD_LOCAL");
        }
    }

    /** Prints why the library cannot be loaded. */
    static final class Loader {
        private Loader() {}

        public static void main(String[] args) {
            try {
                NativeLibrary.load();
            } catch (IllegalStateException e) {
                System.out.println(e.getMessage());
            }
        }
    }

    @Test
    void load_failing_saysWhatToDo_andLeavesNoFile() {
        assertThatThrownBy(() -> NativeLibrary.open(directory.resolve("unloadable.so")))
                .hasMessageContainingAll("noexec", "-Djava.io.tmpdir");
        assertThatThrownBy(() -> NativeLibrary.load("liblua51.so", directory.resolve("missing")))
                .hasMessageContainingAll("cannot unpack", "-Djava.io.tmpdir");
        assertThatThrownBy(() -> NativeLibrary.load("none.so", directory))
                .hasMessageContaining("not on the class path");
        assertThat(directory).isEmptyDirectory();
    }
}
