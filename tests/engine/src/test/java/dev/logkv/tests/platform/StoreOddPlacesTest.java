package dev.logkv.tests.platform;

import static dev.logkv.build.Needs.Capability.PROC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.logkv.build.ChildJvm;
import dev.logkv.build.Needs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests opening a store on the unusual mounts of embedded devices and containers. Each test runs a
 * child JVM in a private mount namespace. Requires root on Linux, and is skipped otherwise.
 */
@Tag("slow")
@Needs(PROC)
class StoreOddPlacesTest {

    @TempDir Path temp;

    /** The parent directory rejects fsync, as on a read-only squashfs root or under autofs. */
    @Test
    void open_onAMountPointInADirectoryThatCannotBeSynced_works() throws IOException {
        assertOpens(Path.of("/proc/fs"), "mount -t tmpfs tmpfs /proc/fs");
        assertOpens(Path.of("/proc/fs/some/store"), "mount -t tmpfs tmpfs /proc/fs");
    }

    /** The file system reports zero bytes both free and used. */
    @Test
    void open_onADeviceWithoutASize_works() throws IOException {
        assertOpens(temp.resolve("store"), "mount -t tmpfs -o size=0 tmpfs " + temp);
    }

    /** The chroot has no /proc and no mount table, so the file system has no known mount point. */
    @Test
    void open_inAnotherRootDirectoryWithNothingMounted_works() throws IOException {
        Path root = Files.createDirectory(temp.resolve("root"));
        String java = System.getProperty("java.home");
        String libraries = java + "/lib:" + java + "/lib/server";
        assertOpens(
                temp.resolve("store"),
                "mount --bind / " + root,
                "set -- chroot " + root + " env LD_LIBRARY_PATH=" + libraries + " \"$@\"");
    }

    private static void assertOpens(Path store, String... preparations) throws IOException {
        String script = String.join(" && ", preparations) + " && exec \"$@\"";
        List<String> place = List.of("unshare", "--mount", "sh", "-c", script, "sh");
        String classPath = System.getProperty("java.class.path");
        assumeTrue(
                runs(place, "test", "-e", classPath.split(File.pathSeparator)[0]),
                "may mount, and sees the classes there");
        // Without /dev/urandom, the JDK would spend seconds on seeding SecureRandom.
        Path seed = Path.of(System.getProperty("java.home"), "lib", "modules");
        List<String> options = List.of("-Djava.security.egd=" + seed.toUri());
        try (ChildJvm child =
                ChildJvm.start(place, classPath, LockHolder.class, options, store.toString())) {
            assertThat(child.line()).isEqualTo(LockHolder.OPEN);
            child.endInput();
            assertThat(child.exitCode()).isZero();
        }
    }

    private static boolean runs(List<String> place, String... command) {
        List<String> all = new ArrayList<>(place);
        all.addAll(List.of(command));
        try {
            return new ProcessBuilder(all).start().onExit().join().exitValue() == 0;
        } catch (IOException e) {
            return false; // not installed
        }
    }
}
