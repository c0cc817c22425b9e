package dev.logkv.tests.compat;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.ProgressListener;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.testkit.SimulatedAdmin;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.Boundary;
import dev.logkv.testkit.fs.CrashImage;
import dev.logkv.testkit.fs.CrashOptions;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests opening stores whose file names use a locale's non-ASCII digits, as release 0.1.0 wrote
 * them. {@link DigitStores} generated the stores.
 */
@Tag("text")
@Tag("slow")
@Tag("portable")
class FileNamesTest {

    private static final Options OPTIONS = Options.builder().segmentBytes(1 << 20).build();

    /** Lower bound on the crash images checked, so that lost coverage fails the test. */
    private static final int IMAGES_MIN = 15;

    private int images;

    @ParameterizedTest
    @ValueSource(strings = {"ar-EG", "fa-IR", "bn-BD", "mr-IN", "ne-NP", "my-MM"})
    void store_inAnyDigits_opensWhole(String locale) throws IOException {
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            unpack(locale, fs);

            assertSessions(fs, "a", "a");
            assertThat(names(fs)).allMatch(name -> name.matches("[0-9]{12}\\.[a-z]+"));
            assertSessions(fs, "a", "a");
            SimulatedAdmin.assertSound(fs);
        }
    }

    @Test
    void store_ofAKilledProcess_opensWhole() throws IOException {
        assertOpens("killed", "a", null);
    }

    @Test
    void store_whoseLocaleChangedWhileItWasOpen_opensWhole() throws IOException {
        assertOpens("changed-while-open", "abcdefgh", null);
    }

    @Test
    void emptyStore_besideOne_isPutAside() throws IOException {
        assertOpens(
                "looked-at-elsewhere",
                "a",
                "a",
                "000000000001.log.aside",
                "000000000002.manifest.aside");
    }

    @Test
    void files_thatNoManifestKnows_arePutAside() throws IOException {
        assertOpens("twice", "b", "b", "000000000001.table.aside", "000000000002.values.aside");
        assertOpens("written-elsewhere-and-back", "ac", "c", "000000000001.log.aside");
    }

    @Test
    void twoStores_withDataInBoth_areRefused_andNothingChanges() throws IOException {
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            unpack("written-elsewhere", fs);
            List<String> before = names(fs);

            assertThatThrownBy(() -> open(fs))
                    .isInstanceOf(LogKVException.Io.class)
                    .hasMessageContainingAll(
                            "000000000002.manifest and ٠٠٠٠٠٠٠٠٠٠٠٢.manifest", "two stores");
            assertThat(names(fs)).isEqualTo(before);

            try (Directory directory = fs.openDirectory(SimulatedStore.PATH)) {
                for (String name : before) {
                    if (name.charAt(0) == '0') {
                        directory.delete(name);
                    }
                }
            }
            assertSessions(fs, "a", "a"); // after following the message's advice
        }
    }

    @Test
    void namesThatCannotBeDecoded_areRefused() throws IOException {
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            try (Directory directory = fs.openDirectory(SimulatedStore.PATH)) {
                directory.create("\ufffd".repeat(24) + ".manifest").close();
            }

            assertThatThrownBy(() -> open(fs))
                    .isInstanceOf(LogKVException.Io.class)
                    .hasMessageContaining("LC_ALL=C.UTF-8");
        }
    }

    @Test
    void verifyAndRepair_findTheStore() throws IOException {
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            unpack("ar-EG", fs);
            SimulatedAdmin.assertSound(fs);
            assertSessions(fs, "a", "a");
        }
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            unpack("fa-IR", fs);
            assertThat(
                            SimulatedAdmin.of(fs)
                                    .repairInPlace(SimulatedStore.PATH, ProgressListener.NONE)
                                    .isComplete())
                    .isTrue();
            assertSessions(fs, "a", "a");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ar-EG", "looked-at-elsewhere"})
    void renaming_thatStopsAnywhere_isFinishedByTheNextOpen(String store) throws IOException {
        try (SimulatedFileSystem fs = SimulatedFileSystem.crashable(CrashOptions.of(5, 20))) {
            unpack(store, fs);
            fs.onBoundary(
                    boundary -> boundary.images(0).forEach(image -> assertOpens(boundary, image)));
            open(fs).db().close();
            fs.onBoundary(null);
        }
        assertThat(images).isGreaterThan(IMAGES_MIN);
    }

    private void assertOpens(Boundary boundary, CrashImage image) {
        images++;
        try (SimulatedFileSystem left = image.open()) {
            assertSessions(left, "a", "a");
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(image.name() + ", " + boundary.label(), e);
        }
    }

    /**
     * Opens a store twice, and checks its keys and the files that were set aside.
     *
     * @param sessions the letters of the sessions whose keys must be present
     * @param last the expected value of the key "last", or null if it must be absent
     */
    private static void assertOpens(
            String store, String sessions, @Nullable String last, String... aside)
            throws IOException {
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            unpack(store, fs);

            assertSessions(fs, sessions, last);
            assertSessions(fs, sessions, last);
            assertThat(names(fs)).filteredOn(name -> name.contains("aside")).containsExactly(aside);
            assertThat(names(fs)).allMatch(name -> name.matches("[0-9]{12}\\.[a-z.]+"));
        }
    }

    private static void assertSessions(
            SimulatedFileSystem fs, String sessions, @Nullable String last) {
        try (LogKV db = open(fs).db()) {
            for (char session = 'a'; session <= 'i'; session++) {
                for (int i = 0; i < DigitStores.KEYS; i++) {
                    assertThat(db.get(bytes(DigitStores.key(session, i))))
                            .as("%s %s", session, i)
                            .isEqualTo(
                                    sessions.indexOf(session) < 0
                                            ? null
                                            : DigitStores.value(session, i));
                }
            }
            assertThat(db.get(bytes("last"))).isEqualTo(last == null ? null : bytes(last));
        }
    }

    private static SimulatedStore open(SimulatedFileSystem fs) {
        return SimulatedStore.open(fs, OPTIONS, 1, new VirtualClock());
    }

    private static List<String> names(SimulatedFileSystem fs) throws IOException {
        try (Directory directory = fs.openDirectory(SimulatedStore.PATH)) {
            return directory.list();
        }
    }

    private static void unpack(String store, SimulatedFileSystem fs) throws IOException {
        Path path = SimulatedStore.PATH;
        String resource = "/golden/digits/" + store + ".zip";
        try (InputStream in =
                        Objects.requireNonNull(FileNamesTest.class.getResourceAsStream(resource));
                ZipInputStream zip = new ZipInputStream(in, StandardCharsets.UTF_8);
                Directory directory = fs.openDirectory(path)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                try (StoreFile file = directory.create(entry.getName())) {
                    file.write(0, MemorySegment.ofArray(zip.readAllBytes()));
                    file.fsync();
                }
            }
            directory.sync();
        }
    }
}
