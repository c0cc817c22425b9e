package dev.logkv.tests.typed;

import static dev.logkv.tests.typed.Users.BY_EMAIL;
import static dev.logkv.tests.typed.Users.BY_PLACE;
import static dev.logkv.tests.typed.Users.BY_TAG;
import static dev.logkv.tests.typed.Users.user;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.Expiry;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Migration;
import dev.logkv.Range;
import dev.logkv.build.GoldenArchive;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Pins what docs/format/typed-buckets.md specifies. {@link #main} generated the golden files; never
 * change what it writes.
 */
class TypedFormatTest {

    private static final Path ENTRIES = Path.of("src/test/resources/golden/typed-v3.txt");

    enum State {
        OPEN,
        DONE
    }

    record Task1(String state) {}

    record Task2(State state) {}

    record Task3(State state, int size) {}

    private static final Migration<Task2> TO_ENUM =
            Migration.step(
                            4,
                            codec(Task1.class),
                            codec(Task2.class),
                            old -> new Task2(State.valueOf(old.state)))
                    .after(0);

    @TempDir private Path store;

    private static <T extends Record> Codec<T> codec(Class<T> type) {
        return Codec.ofNamedRecord(MethodHandles.lookup(), type);
    }

    /** Writes the listing and the archive that the two arguments name. */
    public static void main(String[] args) throws IOException {
        Path store = Files.createTempDirectory("golden");
        Files.write(Path.of(args[0]), write(store));
        GoldenArchive.pack(store, Path.of(args[1]));
    }

    /** Writes a store, and returns its entries, with placeholders for what is random. */
    private static List<String> write(Path store) throws IOException {
        try (LogKV db = LogKV.open(store, Users.small().build())) {
            var users = Users.open(db, List.of(BY_EMAIL, BY_TAG));
            users.put(1, user("ada", "a", "b"));
            users.put(2, user(null, "a"), Expiry.at(Instant.parse("3000-01-01T00:00:00Z")));
            Users.open(db, List.of(BY_PLACE.version(7).deferred()));
            users.put(3, user("eve"));
            db.bucket("tasks", KeyCodec.ofLong(), codec(Task1.class)).insert(new Task1("OPEN"));
            db.bucket("tasks", KeyCodec.ofLong(), codec(Task2.class), List.of(), List.of(TO_ENUM));
            var tasks =
                    db.bucket(
                            "tasks",
                            KeyCodec.ofLong(),
                            codec(Task3.class),
                            List.of(),
                            List.of(Migration.completed(4)));
            tasks.insert(new Task3(State.DONE, 7));
            tasks.delete(tasks.insert(new Task3(State.DONE, 8)));

            Codec<Long> counts = Codec.ofLong();
            db.bucket("chained", KeyCodec.ofLong(), counts).put(1L, 1L);
            db.bucket(
                    "chained",
                    KeyCodec.ofLong(),
                    counts,
                    List.of(),
                    Migration.step(1, counts, counts, count -> count + 1),
                    Migration.step(2, counts, counts, count -> 3 * count));

            byte[] token = Files.readAllBytes(store.resolve("000000000000.manifest.tmp"));
            token[0] ^= (byte) 0x80;
            HexFormat hex = HexFormat.of();
            var lines = new ArrayList<String>();
            for (String name : db.bucketNames()) {
                try (Cursor cursor = db.bucket(name).scan(Range.all())) {
                    while (cursor.next()) {
                        String value =
                                hex.formatHex(cursor.value())
                                        .replace(hex.formatHex(token), "TOKEN")
                                        .replace(db.storeId().toString().replace("-", ""), "STORE");
                        lines.add(
                                String.join(
                                        " ",
                                        name,
                                        hex.formatHex(cursor.key()),
                                        value,
                                        "" + cursor.expiry()));
                    }
                }
            }
            return lines;
        }
    }

    @Test
    void entries_areThoseOfTheGoldenListing() throws IOException {
        assertThat(write(store)).isEqualTo(Files.readAllLines(ENTRIES));
    }

    @Test
    void goldenStore_remembersItsSchemasMigrationAndIds() throws IOException {
        GoldenArchive.unpack("typed-v2.zip", store);

        try (LogKV db = LogKV.open(store)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> db.bucket("tasks", KeyCodec.ofLong(), codec(Task1.class)))
                    .withMessageContaining("migration 4");
            var older =
                    db.bucket(
                            "tasks",
                            KeyCodec.ofLong(),
                            codec(Task2.class),
                            List.of(),
                            List.of(TO_ENUM));
            older.put(2L, new Task2(State.OPEN));

            assertThat(older.nextId()).isEqualTo(4);
            assertThat(
                            db.bucket(
                                            "tasks",
                                            KeyCodec.ofLong(),
                                            codec(Task3.class),
                                            List.of(),
                                            List.of(Migration.completed(4)))
                                    .query()
                                    .values())
                    .containsExactly(new Task3(State.OPEN, 0), new Task3(State.OPEN, 7));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"typed-v1.zip", "typed-v2.zip", "typed-v3.zip"})
    void goldenStore_opensWithoutARebuild_andFinishesItsBuild(String archive) throws IOException {
        GoldenArchive.unpack(archive, store);

        try (LogKV db = LogKV.open(store)) {
            var users =
                    Users.open(
                            db,
                            List.of(BY_EMAIL.deferred(), BY_TAG.deferred(), BY_PLACE.version(7)));

            assertThat(users.get(BY_EMAIL, "ada")).isEqualTo(user("ada", "a", "b"));
            assertThat(users.query(BY_TAG).keys()).containsExactly(1, 2, 1);
            assertThat(users.query(BY_PLACE.version(7)).keys()).containsExactly(1, 2, 3);
            assertThat(users.verifyIndexes()).isEmpty();
        }
    }
}
