package dev.logkv.engine.base.fs;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.engine.base.fs.Directory.Takeover;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests folders that several machines mount. Another machine is the files that it would write. */
class LeaseTest {

    private static final AtomicInteger HOSTS = new AtomicInteger();

    @TempDir Path temp;

    private final String host = "db" + HOSTS.incrementAndGet();
    private final String other = "process 7, user ann, on host " + host;
    private final TestMounts mounts = new TestMounts();
    private final FileSystem disk = new DiskFileSystem(mounts);
    private Path store;

    /** Counts the waits, and lets the other machine act during them. */
    private static final class TestMounts extends Mounts {
        boolean isLocal;
        int pauses;
        Action during = () -> {};

        @Override
        boolean isLocal(Path directory) {
            return isLocal;
        }

        @Override
        void pause(long nanos) {
            pauses++;
            try {
                during.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private interface Action {
        void run() throws IOException;
    }

    @BeforeEach
    void createStore() throws IOException {
        assumeTrue(temp.getFileSystem().supportedFileAttributeViews().contains("unix"));
        store = Files.createDirectory(temp.toRealPath().resolve("store"));
    }

    private String lineOfOther(long inode) {
        return "%s (boot %s, pid:[1], start 1, directory 999:%s)\n"
                .formatted(other, new UUID(0, 1), inode);
    }

    private long inodeOf(Path directory) throws IOException {
        return requireNonNull(Inode.of(directory)).number();
    }

    private Path renewOther(Path directory, long renewals) throws IOException {
        Holder holder = requireNonNull(Holder.parse(lineOfOther(1)));
        return Files.writeString(
                directory.resolve(LeaseFile.PREFIX + host), LeaseFile.text(renewals, holder));
    }

    private Takeover takeOver(Path path) throws IOException {
        try (Directory directory = disk.openDirectory(path)) {
            directory.lock();
            return directory.takeover();
        }
    }

    /** The opener's directory is local if it is the machine that exports it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lock_otherMachineRenewsLate_isRefusedAndChangesNothing(boolean isLocal)
            throws IOException {
        mounts.isLocal = isLocal;
        Path lock = Files.writeString(store.resolve(Directory.LOCK_FILE), lineOfOther(1));
        Path lease = renewOther(store, 1);
        mounts.during = () -> renewOther(store, mounts.pauses < Lease.POLLS ? 1 : 2);

        assertThatThrownBy(() -> takeOver(store))
                .isInstanceOf(LogKVException.Locked.class)
                .hasMessageEndingWith("is already open by " + other);

        assertThat(lock).hasContent(lineOfOther(1));
        assertThat(LeaseFile.list(store)).containsExactly(lease);
        assertThat(new DiskFileSystem().writerOf(store)).isEqualTo(other);
    }

    @Test
    void lock_otherMachineIsSilent_takesAllItsStoresAfterOneWait() throws IOException {
        Path second = Files.createDirectory(temp.resolve("second"));
        Path resumed = Files.createDirectory(temp.resolve("resumed"));
        FileTime stopped = Files.getLastModifiedTime(renewOther(store, 1));
        Files.setLastModifiedTime(renewOther(second, 1), stopped);
        Files.setLastModifiedTime(
                renewOther(resumed, 1), FileTime.from(stopped.toInstant().plusSeconds(10)));

        assertThat(takeOver(store)).isEqualTo(new Takeover(other, true));
        assertThat(takeOver(second)).isEqualTo(new Takeover(other, true));

        assertThat(mounts.pauses).isEqualTo(Lease.POLLS);
        assertThat(LeaseFile.list(store)).isEmpty();
        assertThat(takeOver(store)).isNull();
        mounts.during = () -> renewOther(resumed, 2);
        assertThatThrownBy(() -> takeOver(resumed)).isInstanceOf(LogKVException.Locked.class);
    }

    @Test
    void lock_otherMachineClosesMeanwhile_endsTheWait() throws IOException {
        Path lease = renewOther(store, 1);
        mounts.during = () -> Files.delete(lease);

        assertThat(takeOver(store)).isNull();
        assertThat(mounts.pauses).isEqualTo(1);
    }

    @Test
    void claim_otherMachineCameAfterTheWait_backsOff() throws IOException {
        try (Lease lease = Lease.await(store, store, Inode.of(store), mounts)) {
            Path rival = renewOther(store, 1);

            assertThat(lease.claim()).isFalse();
            assertThat(LeaseFile.list(store)).containsExactly(rival);
        }
    }

    @Test
    void renew_changesTheFile_butNeverBringsItBack() throws IOException {
        try (Lease lease = Lease.await(store, store, Inode.of(store), mounts)) {
            assertThat(lease.claim()).isTrue();
            Path file = LeaseFile.list(store).getFirst();
            String before = Files.readString(file);
            lease.renew();
            assertThat(file).content().isNotEqualTo(before).hasSameSizeAs(before);

            Files.delete(file);
            lease.renew();

            assertThat(lease.isLost()).isTrue();
        }
    }

    @Test
    void lock_containerRestartsOnThisMachineUnderANewName_doesNotWait() throws IOException {
        Holder killed = Holder.current(Inode.of(store));
        assumeTrue(killed.mark() != null, "the kernel marks processes");
        String line = killed.line().replace("on host ", "on host old-").replace("pid:[", "pid:[1");
        Files.writeString(store.resolve(Directory.LOCK_FILE), line);
        Files.writeString(store.resolve(LeaseFile.PREFIX + host), "1 " + line);

        assertThat(takeOver(store)).isNull();
        assertThat(mounts.pauses).isZero();
        assertThat(LeaseFile.list(store)).isEmpty();
    }

    @Test
    void lock_localDisk_neverWaitsAndNamesOnlyTheHostThatTheDiskCameFrom() throws IOException {
        mounts.isLocal = true;
        Path lock = store.resolve(Directory.LOCK_FILE);
        String moved = lineOfOther(inodeOf(store));
        Files.writeString(lock, moved);
        assertThat(takeOver(store)).isEqualTo(new Takeover(other, false));

        Files.writeString(lock, moved.replace(host, Holder.current(null).host()));
        assertThat(takeOver(store)).as("a reboot").isNull();
        Files.writeString(lock, lineOfOther(inodeOf(store) + 1));
        assertThat(takeOver(store)).as("a copy").isNull();
        Files.setLastModifiedTime(renewOther(store, 1), FileTime.fromMillis(0));
        try (Directory restored = disk.openDirectory(store)) {
            restored.lock();
            assertThat(LeaseFile.list(store)).isEmpty();
        }
        assertThat(mounts.pauses).isZero();
    }

    @Test
    void lock_copyMadeOfLinks_ignoresTheLeaseOfTheOriginal() throws IOException {
        Path lease = renewOther(store, 1);
        Path copy = Files.createDirectory(temp.resolve("copy"));
        Files.createLink(copy.resolve(lease.getFileName()), lease);

        assertThat(takeOver(copy)).isNull();
        assertThat(mounts.pauses).isZero();
        assertThat(lease).exists();
    }

    /** The lock file still has this process's line, as in the cache of an NFS client. */
    @Test
    void change_leaseWasTakenDuringAPause_isRefusedAndLeavesTheLockFile() throws IOException {
        try (Directory directory = disk.openDirectory(store)) {
            directory.lock();
            assertThat(directory.isEmpty()).isTrue();
            try (StoreFile file = directory.create("a")) {
                Files.delete(LeaseFile.list(store).getFirst());
                renewOther(store, 1);

                assertThatThrownBy(file::fsync).hasMessageEndingWith("it was opened by " + other);
                assertThatThrownBy(() -> directory.delete("a")).hasMessageContaining(other);
                assertThat(directory.list()).containsExactly("a");
            }
        }
        assertThat(store.resolve(Directory.LOCK_FILE)).isNotEmptyFile();
    }

    @Test
    void close_directoryWasRenamedAsByARepair_leavesNoLease() throws IOException {
        Path renamed = temp.resolve("renamed");
        try (Directory directory = disk.openDirectory(store)) {
            directory.lock();
            disk.renameDirectory(store, renamed);
        }
        assertThat(LeaseFile.list(renamed)).isEmpty();
    }

    /** The machine that exports a folder keeps no lease, and neither does an earlier release. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void open_previousWriterStillWritesToItsSegments_isNotHarmed(boolean hasLease)
            throws IOException {
        byte[] key = {1};
        try (LogKV first = open()) {
            first.put(key, key, Durability.SYNC);
        }
        Files.writeString(store.resolve(Directory.LOCK_FILE), lineOfOther(1));
        if (hasLease) {
            renewOther(store, 1);
        }
        List<FileChannel> segments = new ArrayList<>();
        try (Stream<Path> files = Files.list(store)) {
            for (Path file : files.filter(each -> each.toString().endsWith(".log")).toList()) {
                segments.add(FileChannel.open(file, StandardOpenOption.WRITE));
            }
        }
        assertThat(segments).isNotEmpty();

        try (LogKV second = open()) {
            second.put(new byte[] {2}, key, Durability.SYNC);
            for (FileChannel segment : segments) {
                try (segment) {
                    segment.write(ByteBuffer.allocate(4096), 0);
                }
            }
        }

        try (LogKV third = open()) {
            assertThat(third.get(key)).isEqualTo(key);
            assertThat(third.get(new byte[] {2})).isEqualTo(key);
        }
    }

    private LogKV open() {
        Options options = Options.builder().segmentBytes(1 << 20).build();
        return StoreOpener.open(Environment.real(disk, "store", options), store, options);
    }

    @Test
    void isLocalType_onlyWhatOneKernelMounts() {
        assertThat(List.of("ext4", "xfs", "apfs", "overlay")).allMatch(Mounts::isLocalType);
        assertThat(List.of("nfs4", "cifs", "9p", "virtiofs", "fuse.sshfs", "vboxsf", "ceph", ""))
                .noneMatch(Mounts::isLocalType);
    }
}
