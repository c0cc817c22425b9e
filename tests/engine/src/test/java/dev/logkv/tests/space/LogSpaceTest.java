package dev.logkv.tests.space;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.logkv.Backup;
import dev.logkv.ChangeBatch;
import dev.logkv.ChangeFeed;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.Options;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that closed, compacted and restored stores keep no large unused log space on disk. */
@Tag("slow")
@Tag("portable")
class LogSpaceTest {

    private static final long SHORT_BYTES = 256 << 10;
    private static final long FULL_BYTES = 2 << 20;
    private static final Options OPTIONS = Options.builder().segmentBytes(FULL_BYTES).build();

    /** Small enough to be stored in tables. */
    private static final int VALUE_BYTES = 400;

    @TempDir Path root;

    private int count;

    @Test
    void close_mostlyEmptySegment_leavesAShortOne() throws IOException {
        try (LogKV db = open()) {
            fillIntoFullSegment(db, VALUE_BYTES);
        }

        assertThat(sizes(store(), ".log")).containsExactly(SHORT_BYTES);
        checkContent(store(), VALUE_BYTES);
    }

    @Test
    void close_afterAFlush_leavesAShortSegment() throws IOException {
        try (LogKV db = open()) {
            fillIntoFullSegment(db, VALUE_BYTES);
            db.flush();
        }

        assertThat(sizes(store(), ".log")).containsExactly(SHORT_BYTES);
    }

    @Test
    void close_afterEachPut_createsNoTableOrSegment() throws IOException {
        try (LogKV db = open()) {
            fillIntoFullSegment(db, VALUE_BYTES);
            db.compact();
        }
        List<Path> before =
                Stream.concat(files(store(), ".table"), files(store(), ".log")).toList();

        for (int i = 0; i < 3; i++) {
            try (LogKV db = open()) {
                put(db, 1, VALUE_BYTES);
            }
        }

        assertThat(Stream.concat(files(store(), ".table"), files(store(), ".log")))
                .isEqualTo(before);
    }

    @Test
    void compact_openStore_leavesAShortSegmentUntilWritesResume() throws IOException {
        try (LogKV db = open()) {
            fillIntoFullSegment(db, VALUE_BYTES);
            put(db, 1_000, VALUE_BYTES); // enough for the next segment to be prepared

            db.compact();
            assertThat(sizes(store(), ".log")).containsExactly(SHORT_BYTES);

            put(db, 700, VALUE_BYTES);
            assertThat(db.stats().segments().getLast().capacityBytes()).isEqualTo(FULL_BYTES);
        }
        checkContent(store(), VALUE_BYTES);
    }

    /** The last segment is either too empty to stay in the value log, or just full enough. */
    @ParameterizedTest
    @ValueSource(ints = {150, 325})
    void compact_largeValues_leavesLittleMoreThanTheirSize(int more) throws IOException {
        try (LogKV db = open()) {
            fillIntoFullSegment(db, 4_000);
            put(db, more, 4_000);
            db.compact();
        }

        assertThat(total(store(), "")).isLessThan((long) (1.1 * count * 4_000) + SHORT_BYTES);
        checkContent(store(), 4_000);
    }

    @Test
    void close_segmentsHeldByAFeed_areTrimmedAndStayReadable() throws IOException {
        try (LogKV db = open()) {
            db.changes("f", FeedStart.now()).close();
            fillIntoFullSegment(db, VALUE_BYTES);
            db.flush();
            put(db, 5, VALUE_BYTES);
        }

        assertThat(total(store(), ".log")).isLessThan(count * 440L + 2 * SHORT_BYTES);
        assertThat(LogKV.verify(store()).problems()).isEmpty();
        try (LogKV db = open();
                ChangeFeed feed = db.changes("f", FeedStart.now())) {
            checkFeed(feed);
        }
    }

    @Test
    void compact_heldSegmentsOfAnOpenFeed_areTrimmedOnlyAfterItCloses() throws IOException {
        try (LogKV db = open()) {
            try (ChangeFeed feed = db.changes("f", FeedStart.now())) {
                fillIntoFullSegment(db, VALUE_BYTES);
                db.compact();
                assertThat(sizes(store(), ".log")).contains(FULL_BYTES);
                assertThat(db.stats().diskBytes())
                        .isGreaterThanOrEqualTo(total(store(), ".log") + total(store(), ".table"));
                db.sync();
                checkFeed(feed);
            }
            db.compact();
            assertThat(sizes(store(), ".log")).doesNotContain(FULL_BYTES);
        }
    }

    @Test
    void stats_countEveryFileOnce_alsoInAReader() throws IOException {
        try (LogKV db = open()) {
            db.changes("f", FeedStart.now()).close();
            fillIntoFullSegment(db, VALUE_BYTES);
            db.compact();
        }

        try (LogKV reader = LogKV.openReadOnly(store())) {
            assertThat(reader.stats().diskBytes()).isCloseTo(total(store(), ""), within(1_000L));
        }
        try (LogKV db = open()) {
            assertThat(db.stats().diskBytes()).isCloseTo(total(store(), ""), within(1_000L));
        }
    }

    @Test
    void repair_trimmedSegmentsWithoutAManifest_reportsNoLossInThem() throws IOException {
        try (LogKV db = open()) {
            db.changes("f", FeedStart.now()).close();
            fillIntoFullSegment(db, VALUE_BYTES);
        }
        for (Path manifest : files(store(), ".manifest").toList()) {
            Files.delete(manifest);
        }
        Path repaired = root.resolve("repaired");

        assertThat(LogKV.repair(store(), repaired).losses())
                .noneMatch(loss -> loss.file().endsWith(".log"));
        checkContent(repaired, VALUE_BYTES);
    }

    @Test
    void close_underAReadOnlyStoreAndAHardLink_changesNeither() throws IOException {
        LogKV db = open();
        fillIntoFullSegment(db, VALUE_BYTES);
        Path active = store().resolve(db.stats().segments().getLast().file());
        Path link = Files.createLink(root.resolve("link"), active);
        try (LogKV follower = LogKV.openReadOnly(store())) {
            db.close();

            assertThat(sizes(store(), ".log")).containsExactly(SHORT_BYTES);
            assertThat(link).hasSize(FULL_BYTES);
            checkContent(follower, VALUE_BYTES);
            follower.refresh();
            checkContent(follower, VALUE_BYTES);
        }
    }

    @Test
    void restore_mostlyEmptySegment_omitsItsUnusedSpace() throws IOException {
        Path repository = root.resolve("repository");
        Path restored = root.resolve("restored");
        try (LogKV db = open()) {
            fillIntoFullSegment(db, VALUE_BYTES);
            db.flush();
            put(db, 5, VALUE_BYTES);
            Backup.in(repository).create(store());
        }

        Backup.in(repository).restore(restored);

        assertThat(total(restored, ".log")).isLessThan(SHORT_BYTES);
        assertThat(LogKV.verify(restored).problems()).isEmpty();
        try (LogKV db = LogKV.open(restored, OPTIONS)) {
            put(db, 20, VALUE_BYTES);
        }
        checkContent(restored, VALUE_BYTES);
    }

    @Test
    void put_afterARestoreWithATinySegment_growsSegmentsToTheFullSize() {
        Path repository = root.resolve("repository");
        Path restored = root.resolve("restored");
        try (LogKV db = open()) {
            fillIntoFullSegment(db, VALUE_BYTES);
            db.flush();
            Backup.in(repository).create(store());
        }
        Backup.in(repository).restore(restored);

        try (LogKV db = LogKV.open(restored, OPTIONS)) {
            put(db, 3_000, VALUE_BYTES);
            assertThat(db.stats().segments().getLast().capacityBytes()).isEqualTo(FULL_BYTES);
        }
    }

    private Path store() {
        return root.resolve("store");
    }

    private LogKV open() {
        return LogKV.open(store(), OPTIONS);
    }

    /** Writes until the log has just rolled to a full-size segment. */
    private void fillIntoFullSegment(LogKV db, int valueBytes) {
        while (db.stats().segments().getLast().capacityBytes() < FULL_BYTES) {
            put(db, 40_000 / valueBytes, valueBytes);
        }
    }

    private void put(LogKV db, int entries, int valueBytes) {
        for (int i = 0; i < entries; i++, count++) {
            db.put(key(count), Arrays.copyOf(key(count), valueBytes));
        }
    }

    private void checkContent(Path directory, int valueBytes) {
        try (LogKV db = LogKV.open(directory, OPTIONS)) {
            checkContent(db, valueBytes);
        }
    }

    private void checkContent(LogKV db, int valueBytes) {
        for (int i = 0; i < count; i++) {
            assertThat(Arrays.equals(db.get(key(i)), Arrays.copyOf(key(i), valueBytes)))
                    .as("key %s", i)
                    .isTrue();
        }
    }

    private void checkFeed(ChangeFeed feed) {
        for (int i = 0; i < count; i++) {
            ChangeBatch batch = feed.next();
            assertThat(batch.changes()).hasSize(1);
            assertThat(batch.sequence()).isEqualTo(i + 1);
        }
    }

    private static byte[] key(int i) {
        return Integer.toString(i).getBytes(UTF_8);
    }

    private static Stream<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files
                    .filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList()
                    .stream();
        }
    }

    private static List<Long> sizes(Path directory, String suffix) throws IOException {
        return files(directory, suffix).map(file -> file.toFile().length()).toList();
    }

    private static long total(Path directory, String suffix) throws IOException {
        return sizes(directory, suffix).stream().mapToLong(Long::longValue).sum();
    }
}
