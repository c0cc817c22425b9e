package dev.logkv.tests.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.logkv.build.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stores in places that small devices and containers have. Each is made for one JVM, in mounts that
 * nobody else sees and that end with it. Only root may make them, on Linux.
 */
class StoreOddPlacesTest {

    @TempDir Path temp;

    /** As below a read-only root of squashfs or under autofs: such a directory refuses a sync. */
    @Test
    void open_onAMountPointInADirectoryThatCannotBeSynced_works() throws IOException {
        assertOpens(Path.of("/proc/fs"), "mount -t tmpfs tmpfs /proc/fs");
        assertOpens(Path.of("/proc/fs/some/store"), "mount -t tmpfs tmpfs /proc/fs");
    }

    /** Nothing is free there by its figures, and nothing is taken. */
    @Test
    void open_onADeviceWithoutASize_works() throws IOException {
        assertOpens(temp.resolve("store"), "mount -t tmpfs -o size=0 tmpfs " + temp);
    }

    /** There is neither /proc nor a table of mounts, and the file system has no mount point. */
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
        try (ChildJvm child =
                ChildJvm.start(place, classPath, LockHolder.class, List.of(), store.toString())) {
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
            return false; // there is no such command
        }
    }
}
