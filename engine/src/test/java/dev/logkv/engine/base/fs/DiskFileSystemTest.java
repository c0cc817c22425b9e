package dev.logkv.engine.base.fs;

import static dev.logkv.build.Needs.Capability.POSIX_ATTRIBUTES;
import static dev.logkv.build.Needs.Capability.REPLACING_OPEN_FILES;
import static dev.logkv.build.Needs.Capability.SYMBOLIC_LINKS;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.logkv.LogKVException;
import dev.logkv.build.Needs;
import dev.logkv.engine.base.fs.LockingProcess.Then;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests features of the real file system: permissions, symbolic links and other processes. */
class DiskFileSystemTest {

    @TempDir Path temp;

    private final FileSystem disk = new DiskFileSystem();

    @Test
    @Needs(POSIX_ATTRIBUTES)
    void openDirectory_missingParents_createsAllForTheOwnerOnly() throws IOException {
        try (Directory directory = disk.openDirectory(temp.resolve("a/b/c"))) {
            directory.create("f").close();
        }
        assertThat(permissions(temp.resolve("a"))).isEqualTo("rwx------");
        assertThat(permissions(temp.resolve("a/b/c"))).isEqualTo("rwx------");
        assertThat(permissions(temp.resolve("a/b/c/f"))).isEqualTo("rw-------");
    }

    @Test
    @Needs(POSIX_ATTRIBUTES)
    void openDirectory_thatExists_keepsItsPermissionsAndItsFilesAreForTheOwnerOnly()
            throws IOException {
        Path shared = temp.resolve("shared");
        Files.createDirectory(shared);
        Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (Directory directory = disk.openDirectory(shared)) {
            directory.lock();
            directory.create("f").close();
            directory.rename("f", "g");
        }
        assertThat(permissions(shared)).isEqualTo("rwxr-xr-x");
        assertThat(permissions(shared.resolve("g"))).isEqualTo("rw-------");
        assertThat(permissions(shared.resolve(Directory.LOCK_FILE))).isEqualTo("rw-------");
    }

    @Test
    void openDirectory_aFileOfThatName_isRefused() throws IOException {
        Path file = Files.createFile(temp.resolve("file"));
        assertThatThrownBy(() -> disk.openDirectory(file))
                .isInstanceOf(IOException.class)
                .hasMessage(file + ": this is a file, not a directory");
    }

    @Test
    void list_subdirectoriesAndTheLock_areLeftOut() throws IOException {
        try (Directory directory = disk.openDirectory(temp)) {
            Files.createDirectory(temp.resolve("sub"));
            directory.lock();
            directory.create("b").close();
            directory.create("a").close();
            assertThat(directory.list()).containsExactly("a", "b");
        }
    }

    @Test
    void open_theLockFileOrAPath_isRefused() throws IOException {
        try (Directory directory = disk.openDirectory(temp.resolve("store"))) {
            directory.lock();
            Files.createFile(temp.resolve("outside"));
            assertThatThrownBy(() -> directory.open(Directory.LOCK_FILE))
                    .isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> directory.open("../outside"))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    @Needs(SYMBOLIC_LINKS)
    void lock_throughASymbolicLink_isTheSameLock() throws IOException {
        Path store = Files.createDirectory(temp.resolve("store"));
        Path link = Files.createSymbolicLink(temp.resolve("link"), store);
        try (Directory one = disk.openDirectory(store);
                Directory two = disk.openDirectory(link)) {
            one.lock();
            assertThatThrownBy(two::lock)
                    .isInstanceOf(LogKVException.Locked.class)
                    .hasMessageContaining("by this process");
        }
    }

    @Test
    void lock_refusedWithinTheProcess_staysLockedForOthers() throws IOException {
        try (Directory one = disk.openDirectory(temp);
                Directory two = disk.openDirectory(temp)) {
            one.lock();
            assertThatThrownBy(two::lock).isInstanceOf(LogKVException.Locked.class);
            two.list();
            assertThat(lockInAnotherProcess(temp))
                    .contains("by process " + ProcessHandle.current().pid() + " since 2")
                    .contains("on host");
        }
        assertThat(lockInAnotherProcess(temp)).isEqualTo("locked");
    }

    @Test
    void lock_heldByAnotherProcess_namesItAndIsFreeWhenItDies() throws IOException {
        try (Directory directory = disk.openDirectory(temp);
                LockingProcess holder = LockingProcess.start(temp, Then.HOLD)) {
            assertThat(holder.answer()).isEqualTo("locked");
            assertThatThrownBy(directory::lock)
                    .isInstanceOf(LogKVException.Locked.class)
                    .hasMessageContaining("by process " + holder.pid() + " since 2");
            holder.kill();
            directory.lock();
        }
    }

    @Test
    @Needs(REPLACING_OPEN_FILES)
    void lock_ofAMovedDirectory_goesWithIt() throws IOException {
        Path path = temp.resolve("store");
        try (Directory moved = disk.openDirectory(path)) {
            moved.lock();
            Files.move(path, temp.resolve("elsewhere"));
            try (Directory other = disk.openDirectory(path);
                    Directory same = disk.openDirectory(temp.resolve("elsewhere"))) {
                other.lock();
                assertThatThrownBy(same::lock).isInstanceOf(LogKVException.Locked.class);
            }
        }
    }

    @Test
    @Needs(REPLACING_OPEN_FILES)
    void directory_movedWhileItIsOpen_leavesAloneWhatTookItsName() throws IOException {
        Path path = temp.resolve("store");
        try (Directory moved = disk.openDirectory(path)) {
            moved.create("a").close();
            Files.move(path, temp.resolve("elsewhere"));
            assertMoved(() -> moved.create("b"));
            Files.createDirectory(path);
            Files.writeString(path.resolve("a"), "another's");

            assertMoved(() -> moved.create("b"));
            assertMoved(() -> moved.open("a"));
            assertMoved(() -> moved.rename("a", "b"));
            assertMoved(() -> moved.delete("a"));
            assertMoved(moved::sync);
        }
        assertThat(path.resolve("a")).hasContent("another's");
        assertThat(path.resolve("b")).doesNotExist();
    }

    @Test
    @Needs(POSIX_ATTRIBUTES)
    void keeperOfLink_isTheParentUnlessThatCannotBeOpened() throws IOException {
        Path parent = Files.createDirectory(temp.resolve("parent"));
        Path made = Files.createDirectory(parent.resolve("made"));
        assertThat(DiskFileSystem.keeperOfLink(made, ignored -> true)).isEqualTo(parent);
        assertThat(DiskFileSystem.keeperOfLink(made, made::equals)).isEqualTo(made);
        assertThat(DiskFileSystem.keeperOfLink(made, ignored -> false)).isNull();
        assertThat(DiskFileSystem.keeperOfLink(temp.getRoot(), ignored -> true)).isNull();
    }

    /** An administrator who inspects a service's store must not lock the service out. */
    @Test
    @Needs(POSIX_ATTRIBUTES)
    void root_inAnotherUsersDirectory_createsFilesForThatUser() throws IOException {
        Path service = Files.createDirectory(temp.resolve("service"));
        assumeTrue(inodeOf(service).user() == 0, "runs as root");
        Files.setAttribute(service, "unix:gid", 65_533);
        Files.setAttribute(service, "unix:uid", 65_534);

        try (Directory store = disk.openDirectory(service.resolve("a/store"))) {
            store.lock();
            store.create("f").close();
            disk.openDirectory(temp.resolve("repaired"), store).close();
        }

        Path made = service.resolve("a/store");
        Path lock = made.resolve(Directory.LOCK_FILE);
        assertThat(
                        List.of(
                                made.getParent(),
                                made,
                                lock,
                                made.resolve("f"),
                                temp.resolve("repaired")))
                .allSatisfy(path -> {
                    assertThat(inodeOf(path).user()).isEqualTo(65_534);
                    assertThat(inodeOf(path).group()).isEqualTo(65_533);
                });
        assertThat(inodeOf(temp).user()).isZero();
    }

    /**
     * Otherwise the directory's owner could use a hard link to take ownership of one of root's
     * files.
     */
    @Test
    @Needs(POSIX_ATTRIBUTES)
    void own_aFileWithOtherNames_isLeftAlone() throws IOException {
        Path service = Files.createDirectory(temp.resolve("service"));
        assumeTrue(inodeOf(service).user() == 0, "runs as root");
        Path secret = Files.createFile(temp.resolve("secret"));
        Path link = Files.createLink(service.resolve("f"), secret);
        Files.setAttribute(service, "unix:uid", 65_534);

        inodeOf(service).own(link);

        assertThat(inodeOf(secret).user()).isZero();
    }

    private static void assertMoved(ThrowingCallable use) {
        assertThatThrownBy(use)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("was moved or deleted while the store is open");
    }

    private static String lockInAnotherProcess(Path directory) throws IOException {
        try (LockingProcess process = LockingProcess.start(directory, Then.RELEASE)) {
            return process.answer();
        }
    }

    private static String permissions(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    private static Inode inodeOf(Path path) throws IOException {
        return requireNonNull(Inode.of(path));
    }
}
