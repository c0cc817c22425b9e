package dev.logkv.tests.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.logkv.LogKV;
import dev.logkv.build.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the mount which serves a store decides whether its writer keeps a lease. bindfs stands
 * for a shared file system. Requires root on Linux, and is skipped otherwise.
 */
@Tag("slow")
class StackedMountsTest {
    private static final String MOUNTS =
            """
            set -e
            cd "$0"
            mkdir share share/deep 'a b' parent parent/deep bound covered
            mount -t tmpfs tmpfs 'a b'
            mount -t tmpfs tmpfs parent/deep
            mount -t tmpfs tmpfs bound
            trap 'umount -l "a b" parent bound covered; umount -l covered' EXIT
            bindfs share 'a b'
            mount --bind 'a b' parent
            mount --bind parent/deep bound
            bindfs share covered
            mount -t tmpfs tmpfs covered
            ln -s 'a b' link
            "$@"
            """;

    @Test
    void lease_followsTheTopmostMount(@TempDir Path temp) throws IOException {
        assumeTrue(mayMount(), "may mount, and has bindfs");
        List<String> place = List.of("unshare", "--mount", "sh", "-c", MOUNTS, temp.toString());
        String classPath = System.getProperty("java.class.path");
        String[] stores = {"a b/1", "parent/deep/2", "bound/3", "link/4", "covered/5"};

        try (ChildJvm child = ChildJvm.start(place, classPath, Leases.class, List.of(), stores)) {
            assertThat(child.line()).isEqualTo("[a b/1, parent/deep/2, bound/3, link/4]");
            assertThat(child.exitCode()).isZero();
        }
    }

    private static boolean mayMount() {
        try {
            String probe = "test -w /dev/fuse && command -v bindfs";
            var builder = new ProcessBuilder("unshare", "--mount", "sh", "-c", probe);
            return builder.start().onExit().join().exitValue() == 0;
        } catch (IOException e) {
            return false; // not Linux
        }
    }

    /** Opens stores, and prints those that have a lease. */
    static final class Leases {
        public static void main(String[] stores) {
            System.out.println(Stream.of(stores).filter(Leases::hasLease).toList());
        }

        private static boolean hasLease(String store) {
            try (LogKV db = LogKV.open(Path.of(store))) {
                return Stream.of(new File(store).list())
                        .anyMatch(name -> name.startsWith(".logkv-lease-"));
            }
        }
    }
}
