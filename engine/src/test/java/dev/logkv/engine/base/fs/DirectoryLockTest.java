package dev.logkv.engine.base.fs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.LockingProcess.Then;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests who owns a directory in cases that the operating system's lock alone cannot decide. */
@Tag("slow")
class DirectoryLockTest {

    @TempDir Path temp;

    private final FileSystem disk = new DiskFileSystem();
    private Path store;
    private Path lockFile;

    @BeforeEach
    void createStore() throws IOException {
        assumeTrue(temp.getFileSystem().supportedFileAttributeViews().contains("unix"));
        store = Files.createDirectory(temp.resolve("store"));
        lockFile = store.resolve(Directory.LOCK_FILE);
    }

    /** The process that is creating the lock file may be suspended and resume much later. */
    @Test
    void lock_creationOfTheFileNeverEnds_isRefused() throws IOException {
        Path unfinished = store.resolve(DirectoryLock.UNFINISHED);
        try (FileChannel other =
                        FileChannel.open(
                                unfinished, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                Directory directory = new DiskFileSystem().openDirectory(store)) {
            other.lock();
            assertThatThrownBy(directory::lock).isInstanceOf(LogKVException.Locked.class);
        }
    }

    /**
     * With mandatory locks, as on Windows, other processes could not read the owner from a locked
     * range.
     */
    @Test
    void lock_heldByAnotherProcess_leavesItsNameToBeRead() throws IOException {
        try (LockingProcess holder = LockingProcess.start(store, Then.HOLD)) {
            assertThat(holder.answer()).isEqualTo(LockingProcess.LOCKED);
            try (FileChannel reader = FileChannel.open(lockFile, StandardOpenOption.READ)) {
                assertThat(reader.tryLock(0, reader.size(), true)).isNotNull();
            }
        }
    }

    /** Release 0.1.0 locks the whole file. */
    @Test
    void lock_andThatOfAnEarlierRelease_excludeEachOther() throws IOException {
        try (FileChannel earlier =
                FileChannel.open(
                        lockFile, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            try (LockingProcess holder = LockingProcess.start(store, Then.HOLD)) {
                assertThat(holder.answer()).isEqualTo(LockingProcess.LOCKED);
                assertThat(earlier.tryLock()).isNull();
            }
            assertThat(earlier.tryLock()).isNotNull();
            assertThat(lockElsewhere(store)).contains("is already open");
        }
    }

    @Test
    void lock_holderHasReadTheLockFile_staysLockedForOthers() throws IOException {
        try (Directory directory = disk.openDirectory(store)) {
            directory.lock();
            Files.readAllBytes(lockFile);
            assertThat(lockElsewhere(store))
                    .contains("by process " + ProcessHandle.current().pid() + " since 2");
            directory.create("a").close();
        }
        assertThat(lockElsewhere(store)).isEqualTo(LockingProcess.LOCKED);
    }

    @Test
    void lock_holderHasReadTheLockFile_isFreeWhenItDies() throws IOException {
        try (Directory directory = disk.openDirectory(store)) {
            try (LockingProcess holder = LockingProcess.start(store, Then.READ)) {
                assertThat(holder.answer()).isEqualTo(LockingProcess.LOCKED);
                assertRefused(directory, holder.pid());
            }
            directory.lock();
        }
    }

    /**
     * Uses the owner line of the first 0.1.0 build, which lacks the part that starts with the boot
     * id.
     */
    @Test
    void lock_lineOfAnEarlierBuild_isHeldOnlyByThatProcess() throws IOException {
        try (LockingProcess holder = LockingProcess.start(store, Then.READ)) {
            assertThat(holder.answer()).isEqualTo(LockingProcess.LOCKED);
            String line = Files.readString(lockFile);
            String earlier = line.substring(0, line.indexOf(" (boot")) + "\n";
            assertThat(earlier).matches("process \\d+ since 2\\S+Z, user .+, on host .+\n");

            assertLine(earlier, holder.pid(), true);
            assertLine(earlier.replace("since 2", "since 1"), holder.pid(), false);
            assertLine(earlier.replace("host ", "host of-another-"), holder.pid(), false);
            assertLine(earlier.replaceFirst("\\d+", "1"), holder.pid(), false);
        }
    }

    @Test
    @Tag("long")
    void lock_lineOfThisBuild_isHeldOnlyIfAllOfItFits() throws IOException {
        try (LockingProcess holder = LockingProcess.start(store, Then.READ)) {
            assertThat(holder.answer()).isEqualTo(LockingProcess.LOCKED);
            String line = Files.readString(lockFile);
            assumeTrue(line.contains(" (boot "), "the kernel marks processes");

            assertLine(line, holder.pid(), true);
            assertLine(line.replace("start ", "start 1"), holder.pid(), false);
            assertLine(line.replace("boot ", "boot 0"), holder.pid(), false);
            assertLine(line.replace("pid:[", "pid:[1"), holder.pid(), false);
            assertLine(line.replace("directory ", "directory 1"), holder.pid(), false);
            assertLine(line.substring(0, line.length() / 2), holder.pid(), false);
            assertLine("", holder.pid(), false);
        }
    }

    private void assertLine(String line, long pid, boolean held) throws IOException {
        Files.writeString(lockFile, line);
        try (Directory directory = disk.openDirectory(store)) {
            if (held) {
                assertRefused(directory, pid);
                assertThat(lockFile).content().isEqualTo(line);
            } else {
                directory.lock();
            }
        }
    }

    private static void assertRefused(Directory directory, long pid) {
        assertThatThrownBy(directory::lock)
                .isInstanceOf(LogKVException.Locked.class)
                .hasMessageContaining("by process " + pid + " since 2")
                .hasMessageNotContaining("boot");
    }

    @Test
    void lock_processOneOfAContainerThatIsStartedAgain_getsIt() throws IOException {
        String[] container = {"unshare", "--pid", "--fork", "--kill-child", "--mount-proc"};
        assumeTrue(runs(container), "may make PID namespaces");
        try (LockingProcess first = LockingProcess.start(store, Then.HOLD, container)) {
            assertThat(first.answer()).isEqualTo(LockingProcess.LOCKED);
        }
        assertThat(lockFile).content().startsWith("process 1 since");
        try (LockingProcess second = LockingProcess.start(store, Then.RELEASE, container)) {
            assertThat(second.answer()).isEqualTo(LockingProcess.LOCKED);
        }
    }

    private static boolean runs(String... command) {
        List<String> all = new ArrayList<>(List.of(command));
        all.add("true");
        try {
            return new ProcessBuilder(all).start().onExit().join().exitValue() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void change_anotherNameIsInTheLockFile_isRefusedAndTheNameStays() throws IOException {
        String other = "process 1 since 2026-01-31T08:15:00Z, user ann, on host db1\n";
        assertLost(() -> Files.writeString(lockFile, other), "it was opened by " + other.strip());
        assertThat(lockFile).content().isEqualTo(other);
    }

    @Test
    void change_lockFileWasDeleted_isRefused() throws IOException {
        assertLost(() -> Files.delete(lockFile), "its LOCK file was deleted or replaced");
    }

    @Test
    void change_lockFileWasDeletedAndAnotherProcessCame_isRefusedWithItsName() throws IOException {
        List<LockingProcess> started = new ArrayList<>();
        try {
            assertLost(
                    () -> {
                        Files.delete(lockFile);
                        started.add(LockingProcess.start(store, Then.HOLD));
                        assertThat(started.getFirst().answer()).isEqualTo(LockingProcess.LOCKED);
                    },
                    "it was opened by process ");
            assertThat(lockElsewhere(store)).contains("process " + started.getFirst().pid() + " ");
        } finally {
            started.forEach(LockingProcess::close);
        }
    }

    /** The next fsync would detect it, but writes before then could hit files of a new owner. */
    @Test
    void write_lockFileWasDeletedSinceTheLastForce_isRefusedSoon() throws IOException {
        try (Directory directory = disk.openDirectory(store);
                Arena arena = Arena.ofConfined()) {
            directory.lock();
            StoreFile file = directory.create("a");
            MemorySegment bytes = arena.allocate(8);
            file.fsync();
            Files.delete(lockFile);
            assertThatThrownBy(
                            () -> {
                                for (int i = 0; i < 1_000_000; i++) { // more than a second
                                    file.write(0, bytes);
                                }
                            })
                    .hasMessageContaining("its LOCK file was deleted");
            assertThatThrownBy(() -> file.write(0, bytes)).isInstanceOf(IOException.class);
            file.close();
        }
    }

    private void assertLost(ThrowingCallable loss, String message) throws IOException {
        try (Directory directory = disk.openDirectory(store);
                Arena arena = Arena.ofConfined()) {
            directory.lock();
            StoreFile file = directory.create("a");
            MemorySegment bytes = arena.allocate(8);
            file.write(0, bytes);
            file.fsync();
            UninterruptibleOutput synced = directory.openOutput("a", true);
            assertThatThrownBy(
                            () -> {
                                loss.call();
                                file.fsync();
                            })
                    .hasMessageContaining(message);

            List<ThrowingCallable> changes =
                    new ArrayList<>(
                            List.of(
                                    () -> file.write(0, bytes),
                                    () -> file.allocate(0, 8),
                                    () -> file.extend(16),
                                    () -> file.fsync(bytes),
                                    () -> directory.create("b"),
                                    () -> directory.rename("a", "b"),
                                    () -> directory.delete("a"),
                                    directory::sync));
            if (synced != null) {
                changes.add(() -> synced.write(0, new byte[8], 0, 8));
            }
            assertThat(changes)
                    .allSatisfy(change ->
                            assertThatThrownBy(change)
                                    .isInstanceOf(IOException.class)
                                    .hasMessageContaining(message));
            assertThat(directory.list()).containsExactly("a");
            assertThat(file.size()).isEqualTo(8);
            if (synced != null) {
                synced.close();
            }
            file.close();
        }
    }

    @Test
    void lock_copyMadeOfLinks_isAnotherDirectory() throws IOException {
        Path copy = Files.createDirectory(temp.resolve("copy"));
        try (Directory original = disk.openDirectory(store);
                Directory copied = disk.openDirectory(copy)) {
            original.lock();
            Files.createLink(copy.resolve(Directory.LOCK_FILE), lockFile);

            copied.lock();

            original.create("a").close();
            copied.create("a").close();
            for (Path path : List.of(store, copy)) {
                assertThat(lockElsewhere(path)).contains("by process ");
            }
        }
        for (Path path : List.of(store, copy)) {
            assertThat(lockElsewhere(path)).isEqualTo(LockingProcess.LOCKED);
        }
    }

    @Test
    void lock_copyOfWhatAnotherProcessHas_isFree() throws IOException {
        Path linked = Files.createDirectory(temp.resolve("linked"));
        Path copy = Files.createDirectory(temp.resolve("copy"));
        try (LockingProcess holder = LockingProcess.start(store, Then.READ)) {
            assertThat(holder.answer()).isEqualTo(LockingProcess.LOCKED);
            Files.createLink(linked.resolve(Directory.LOCK_FILE), lockFile);
            Files.copy(lockFile, copy.resolve(Directory.LOCK_FILE));
            for (Path path : List.of(linked, copy)) {
                assertThat(lockElsewhere(path)).isEqualTo(LockingProcess.LOCKED);
            }
            assertThat(lockElsewhere(store)).contains("by process " + holder.pid() + " ");
        }
    }

    /** Simulates another machine that has mounted the same directory. */
    @Test
    void lock_heldUnderAnotherDeviceNumber_isRefusedAlsoIfThereIsALink() throws IOException {
        Files.createFile(lockFile);
        try (LockingProcess holder = LockingProcess.start(store, Then.HOLD);
                Directory directory = disk.openDirectory(store)) {
            assertThat(holder.answer()).isEqualTo(LockingProcess.LOCKED);
            Files.createLink(temp.resolve("link"), lockFile);
            String line = Files.readString(lockFile);
            Files.writeString(lockFile, line.replace("directory ", "directory 1"));
            assertRefused(directory, holder.pid());
        }
    }

    @Test
    void lock_severalOpenersOfLinkedCopies_oneGetsEach() throws IOException {
        Path copy = Files.createDirectory(temp.resolve("copy"));
        Files.createFile(lockFile);
        Files.createLink(copy.resolve(Directory.LOCK_FILE), lockFile);
        List<LockingProcess> openers = new ArrayList<>();
        try {
            for (int i = 0; i < 3; i++) {
                openers.add(LockingProcess.start(store, Then.HOLD));
                openers.add(LockingProcess.start(copy, Then.HOLD));
            }
            List<String> answers = new ArrayList<>();
            for (LockingProcess opener : openers) {
                answers.add(opener.answer());
            }
            assertThat(answers).filteredOn(LockingProcess.LOCKED::equals).hasSize(2);
            assertThat(answers).filteredOn(a -> a.contains(store + " is already")).hasSize(2);
            assertThat(answers).filteredOn(a -> a.contains(copy + " is already")).hasSize(2);
        } finally {
            openers.forEach(LockingProcess::close);
        }
    }

    @Test
    void lock_whatABrokenOffAttemptHasLeft_isNoFileOfTheStore() throws IOException {
        Files.createFile(store.resolve(DirectoryLock.UNFINISHED));
        try (Directory directory = disk.openDirectory(store)) {
            assertThat(directory.list()).isEmpty();
            directory.lock();
        }
        assertThat(store).isDirectoryContaining("glob:**" + Directory.LOCK_FILE);
        assertThat(store.resolve(DirectoryLock.UNFINISHED)).doesNotExist();
    }

    @Test
    void openForReading_lockFileOfThisProcess_isRefused() throws IOException {
        Path link = Files.createSymbolicLink(temp.resolve("link"), lockFile);
        DiskFileSystem system = new DiskFileSystem();
        try (Directory directory = system.openDirectory(store)) {
            directory.lock();
            for (Path path : List.of(lockFile, link)) {
                assertThatThrownBy(() -> system.openForReading(path))
                        .hasMessageContaining("is the lock of a store that this process has open");
            }
        }
        system.openForReading(lockFile).close();
    }

    private static String lockElsewhere(Path directory) throws IOException {
        try (LockingProcess process = LockingProcess.start(directory, Then.RELEASE)) {
            return process.answer();
        }
    }
}
