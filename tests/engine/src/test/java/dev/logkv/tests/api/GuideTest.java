package dev.logkv.tests.api;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.DuplicateKey;
import dev.logkv.Expiry;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.TypedBucket;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the sample methods of the guides, and checks that the pages show them verbatim. */
class GuideTest {

    private static final Path ROOT = Path.of(System.getProperty("logkv.root"));
    private static final Index<User, String> BY_EMAIL =
            Index.of("email", KeyCodec.ofString(), User::email).unique();

    record User(String email) {}

    private final LogKV store = LogKV.inMemory();
    private final TypedBucket<String, Long> accounts =
            store.bucket("accounts", KeyCodec.ofString(), Codec.ofLong());
    private final TypedBucket<String, User> users =
            store.bucket(
                    "users",
                    KeyCodec.ofString(),
                    Codec.ofNamedRecord(MethodHandles.lookup(), User.class),
                    List.of(BY_EMAIL));
    private final TypedBucket<Long, String> jobs =
            store.bucket("jobs", KeyCodec.ofLong(), Codec.ofString());
    private final TypedBucket<Long, String> claims =
            store.bucket("claims", KeyCodec.ofLong(), Codec.ofString());

    boolean transfer(LogKV db, String from, String to, long amount) {
        return db.transact(tx -> {
            Long balance = accounts.in(tx).get(from);
            if (balance == null || balance < amount) {
                return false;
            }
            accounts.in(tx).put(from, balance - amount);
            accounts.in(tx).add(to, amount);
            return true;
        });
    }

    boolean register(LogKV db, String name, User user) {
        try {
            db.update(tx -> {
                accounts.in(tx).putIfAbsent(name, 0L);
                users.in(tx).put(name, user);
            });
            return true;
        } catch (DuplicateKey e) {
            return false; // another user has this email address
        }
    }

    Optional<Long> claim(LogKV db, String worker) {
        Expiry term = Expiry.after(Duration.ofMinutes(5));
        return db.transact(tx -> {
            Stream<Long> ids = jobs.in(tx).query().keys();
            var free = ids.filter(id -> claims.in(tx).get(id) == null).findFirst();
            free.ifPresent(id -> claims.in(tx).put(id, worker, term));
            return free;
        });
    }

    boolean allow(Bucket limits, byte[] client) {
        return limits.add(client, 1, Expiry.keepOrAfter(Duration.ofMinutes(1))) <= 100;
    }

    boolean acquireOrRenew(Bucket leases, byte[] name, byte[] owner) {
        Expiry term = Expiry.after(Duration.ofSeconds(30));
        return leases.compareAndSet(name, owner, owner, term)
                || leases.putIfAbsent(name, owner, term) == null;
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void rateLimitAndLease_endWithTheirTime() {
        VirtualClock clock = new VirtualClock();
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
                LogKV db = SimulatedStore.open(fs, Options.defaults(), 1, clock).db()) {
            for (int i = 0; i < 240; i++) {
                assertThat(allow(db, bytes("client"))).isEqualTo(i % 120 < 100);
                assertThat(acquireOrRenew(db, bytes("lease"), bytes("a"))).isTrue();
                clock.advance(500);
                assertThat(acquireOrRenew(db, bytes("lease"), bytes("b"))).isFalse();
            }
            clock.advance(30_000);
            assertThat(acquireOrRenew(db, bytes("lease"), bytes("b"))).isTrue();
        }
    }

    @Test
    void transfer_movesWhatIsThere() {
        accounts.put("a", 100L);
        accounts.put("b", 5L);
        assertThat(transfer(store, "a", "b", 60)).isTrue();
        assertThat(transfer(store, "a", "b", 60)).isFalse();
        assertThat(transfer(store, "b", "b", 60)).isTrue();
        assertThat(accounts.get("a")).isEqualTo(40L);
        assertThat(accounts.get("b")).isEqualTo(65L);
    }

    @Test
    void register_addressIsTaken_isRefused() {
        assertThat(register(store, "a", new User("a@b"))).isTrue();
        assertThat(register(store, "b", new User("a@b"))).isFalse();
        assertThat(users.query().keys()).containsExactly("a");
        assertThat(accounts.query().keys()).containsExactly("a");
    }

    @Test
    void claim_eachJobOnce() {
        for (long expected : List.of(jobs.insert("x"), jobs.insert("y"))) {
            assertThat(claim(store, "me")).contains(expected);
        }
        assertThat(claim(store, "me")).isEmpty();
    }

    @Test
    void guide_showsMethods_asTheyAreHere() throws IOException {
        String guide =
                Files.readString(ROOT.resolve("docs/guides/guide.md"))
                        + Files.readString(ROOT.resolve("docs/guides/transactions.md"));
        String source =
                Files.readString(
                        ROOT.resolve(
                                "tests/engine/src/test/java/dev/logkv/tests/api/GuideTest.java"));
        List<String> methods =
                Pattern.compile("```java\\R((?:boolean|Optional<Long>) .*?)```", Pattern.DOTALL)
                        .matcher(guide)
                        .results()
                        .map(GuideTest::inOneLine)
                        .toList();
        assertThat(methods).hasSize(5);
        assertThat(source.replaceAll("\\s+", " ")).contains(methods);
    }

    private static String inOneLine(MatchResult shown) {
        return shown.group(1).replaceAll("\\s+", " ").strip();
    }
}
