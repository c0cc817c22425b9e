package dev.logkv.engine.base.fs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which line of Linux's mount table describes a directory. */
class MountsTest {
    private static final List<String> TABLE =
            List.of(
                    "20 1 259:2 / / rw shared:1 - ext4 /dev/root rw",
                    "21 20 8:17 / /volume rw - xfs /dev/sdb1 rw",
                    "22 21 0:51 / /volume rw shared:7 master:2 - nfs4 files:/export rw",
                    "23 20 0:52 / /net rw - autofs systemd-1 rw",
                    "24 23 0:300 / /net rw - cifs //files/share rw",
                    "25 20 0:53 /a\\040-\\040b /my\\0400:54\\040files rw - fuse.sshfs 0:54 rw");

    @ParameterizedTest
    @CsvSource({
        "0x10302, ext4",
        "0x811, xfs",
        "0x33, nfs4",
        "0x34, autofs",
        "0x10002c, cifs",
        "0x35, fuse.sshfs",
        "0x36, "
    })
    void typeOf_followsTheDevice_notThePath(long device, String type) {
        assertThat(Mounts.typeOf(device, TABLE)).isEqualTo(type);
    }

    @ParameterizedTest
    @CsvSource({
        "ext4, true",
        "btrfs, true",
        "fuseblk, false",
        "zfs, false",
        "overlay, false",
        "nfs4, false",
        "fuse.sshfs, false",
        "'', false"
    })
    @EnabledOnOs(OS.LINUX)
    void openOutput_unsynced_needsAFileSystemWithCheapCalls(
            String type, boolean isOffered, @TempDir Path path) throws IOException {
        var mounts =
                new Mounts() {
                    @Override
                    String typeOf(Path directory) {
                        return type;
                    }

                    @Override
                    boolean isLocal(Path directory) {
                        return true;
                    }
                };
        try (Directory directory = new DiskFileSystem(mounts).openDirectory(path)) {
            directory.lock();
            directory.create("log").close();
            try (UninterruptibleOutput buffered = directory.openOutput("log", false);
                    UninterruptibleOutput synced = directory.openOutput("log", true)) {
                assumeTrue(synced != null);
                assertThat(buffered != null).isEqualTo(isOffered);
            }
        }
    }
}
