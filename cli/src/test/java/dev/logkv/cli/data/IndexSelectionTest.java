package dev.logkv.cli.data;

import static java.time.DayOfWeek.FRIDAY;
import static java.time.DayOfWeek.MONDAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Codec;
import dev.logkv.DuplicateKey;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Migration;
import dev.logkv.TypedBucket;
import dev.logkv.cli.Cli;
import dev.logkv.cli.command.ExitCodes;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The option {@code --index} of {@code scan} and {@code export}. */
class IndexSelectionTest {

    private record User(String name, DayOfWeek day, int age, List<String> tags) {}

    private record Shift(DayOfWeek day, int age) {}

    private record Tag(String text) {}

    private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();
    private static final Codec<User> USERS = Codec.ofNamedRecord(LOOKUP, User.class);
    private static final Index<User, String> NAME =
            Index.of("name", KeyCodec.ofString(), User::name).unique();
    private static final List<Index<User, ?>> INDEXES =
            List.of(
                    NAME,
                    Index.of("oldest", KeyCodec.ofInt().reversed(), User::age),
                    Index.of(
                            "shift",
                            KeyCodec.ofRecord(LOOKUP, Shift.class),
                            user -> new Shift(user.day, user.age)),
                    Index.ofMany(
                            "tag",
                            KeyCodec.ofString().map(Tag::new, Tag::text),
                            user -> user.tags.stream().map(Tag::new).toList()));

    @TempDir private Path store;

    @BeforeEach
    void write() {
        try (LogKV db = LogKV.open(store)) {
            var users = open(db, INDEXES, List.of());
            users.put(1, new User("bob", MONDAY, 40, List.of("x", "y")));
            users.put(2, new User("adam", FRIDAY, 20, List.of("[z]")));
            users.put(3, new User("ada", MONDAY, 30, List.of("x")));
        }
    }

    @Test
    void trustedIndex_selectsByKeyPrefixAndRange() {
        assertThat(keys("name --equal ada")).containsExactly(3);
        assertThat(keys("name --equal=")).isEmpty();
        assertThat(keys("name --prefix ad")).containsExactly(3, 2);
        assertThat(keys("name --from adam --to bob")).containsExactly(2);
        assertThat(keys("name --reverse --limit 2")).containsExactly(1, 2);
        assertThat(keys("oldest --from 30")).containsExactly(3, 2);
        assertThat(keys("shift --prefix MONDAY")).containsExactly(3, 1);
        assertThat(keys("shift --equal [\"MONDAY\",40]")).containsExactly(1);
        assertThat(keys("tag --equal [z]")).containsExactly(2);
        assertThat(keys("tag --from x")).containsExactly(1, 3, 1);
        for (String form : List.of("--json", "--format csv", "--format jsonl")) {
            assertThat(run("export --index name --equal ada " + form))
                    .isEqualTo(run("export --from 3 " + form));
        }
    }

    @Test
    void mistakes_areRefused() {
        assertRefused("--index city", ExitCodes.UNUSABLE, "[name, oldest, shift, tag]");
        assertRefused("--equal ada", ExitCodes.USAGE, "needs --index");
        assertRefused("--index oldest --equal x", ExitCodes.USAGE, "reversed(int)");
        assertRefused("--index oldest --from 20 --to 40", ExitCodes.USAGE, "reversed part");
    }

    @Test
    void afterACorrection_findsTheNextRecord_andWarnsUntilTheProgramHasChecked() {
        assertThat(run("put 2 {\"age\":21}").err())
                .contains("unique index", "--drop-index")
                .doesNotContain("bug");
        assertThat(run("delete --drop-index name").exitCode()).isZero();
        run("put 2 {\"age\":21}");
        run("delete 3");

        Cli.Result next = run("scan --json --index oldest --reverse --limit 1");

        assertThat(next.out()).contains("adam", "21");
        assertThat(next.err()).contains("may have missed a write");
        try (LogKV db = LogKV.open(store)) {
            open(db, INDEXES, List.of());
        }
        assertThat(keys("oldest --equal 21")).containsExactly(2);
    }

    @Test
    void copyWithoutTheToken_answersWithOneWarning(@TempDir Path copy) {
        Cli.run("checkpoint", store, copy);

        Cli.Result result = Cli.run("export", copy, "-b", "users", "--index", "name");

        assertThat(result.out()).hasLineCount(4);
        assertThat(result.err()).containsOnlyOnce("may have missed a write");
    }

    @Test
    void unbuiltIndex_isRefused() {
        try (LogKV db = LogKV.open(store)) {
            var age = Index.of("age", KeyCodec.ofInt(), User::age).deferred();
            open(db, List.of(NAME, age), List.of());
        }

        assertRefused("--index age", ExitCodes.UNUSABLE, "unfinished");
    }

    @Test
    void failedMigrationTrial_leavesNoIndexThatIsWrongInSilence() {
        var clashing = Index.of("zero", KeyCodec.ofInt(), User::age).unique();
        Migration<User> renaming =
                Migration.step(
                        1,
                        USERS,
                        USERS,
                        user -> new User("new" + user.name, user.day, 0, user.tags));
        try (LogKV db = LogKV.open(store)) {
            assertThatThrownBy(() -> open(db, List.of(NAME, clashing), List.of(renaming)))
                    .isInstanceOf(DuplicateKey.class);
        }

        Cli.Result result = run("scan --json --keys --index name --equal ada");

        assertThat(result)
                .satisfiesAnyOf(
                        right -> assertThat(right.out()).isEqualTo("3\n"),
                        warned -> assertThat(warned.err()).contains("index 'name'"));
    }

    @Test
    void indexWithAnotherFingerprint_warns() {
        record Row(int id, int version, boolean isUnique, String keys, long token, byte[] next) {}
        Codec<Row> rows = Codec.ofRecord(LOOKUP, Row.class);
        byte[] key =
                KeyCodec.ofTuple(KeyCodec.ofString(), KeyCodec.ofString()).prefix("users", "name");
        try (LogKV db = LogKV.open(store)) {
            Row row = rows.decode(db.bucket(".types").get(key));
            db.bucket(".types")
                    .put(
                            key,
                            rows.encode(
                                    new Row(
                                            row.id,
                                            row.version,
                                            true,
                                            "key(string)#0123456789abcdef",
                                            row.token,
                                            null)));
        }

        assertThat(run("scan --index name").err()).contains("cannot be confirmed");
    }

    private static TypedBucket<Integer, User> open(
            LogKV db, List<Index<User, ?>> indexes, List<Migration<User>> migrations) {
        return db.bucket("users", KeyCodec.ofInt(), USERS, indexes, migrations);
    }

    private void assertRefused(String options, int exitCode, String message) {
        Cli.Result result = run("scan " + options);
        assertThat(result.exitCode()).as(result.err()).isEqualTo(exitCode);
        assertThat(result.err()).contains(message);
    }

    private List<Integer> keys(String selection) {
        Cli.Result result = run("scan --json --keys --index " + selection);
        assertThat(result.err()).isEmpty();
        return result.out().lines().map(Integer::valueOf).toList();
    }

    private Cli.Result run(String command) {
        var words = new ArrayList<Object>(List.of(command.split(" ")));
        words.addAll(1, List.of(store, "-b", "users"));
        return Cli.run(words.toArray());
    }
}
