package dev.logkv.tests.api;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.Expiry;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.testkit.SimulatedFileSystem;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Runs the sample methods of the guides, and checks that the pages show them verbatim. */
class GuideTest {

    private static final Path ROOT = Path.of(System.getProperty("logkv.root"));
    private static final Codec<Long> MONEY = Codec.ofLong();

    boolean transfer(LogKV db, Bucket accounts, byte[] from, byte[] to, long amount) {
        return db.transact(
                transaction -> {
                    byte[] payer = transaction.get(accounts, from);
                    if (payer == null || MONEY.decode(payer) < amount) {
                        return false;
                    }
                    transaction.put(accounts, from, MONEY.encode(MONEY.decode(payer) - amount));
                    byte[] payee = transaction.get(accounts, to); // sees the put above
                    long sum = payee == null ? amount : MONEY.decode(payee) + amount;
                    transaction.put(accounts, to, MONEY.encode(sum));
                    return true;
                });
    }

    boolean register(LogKV db, Bucket users, Bucket addresses, byte[] user, byte[] address) {
        return db.transact(
                transaction -> {
                    if (transaction.get(addresses, address) != null) {
                        return false; // already taken
                    }
                    transaction.put(addresses, address, user).put(users, user, address);
                    return true;
                });
    }

    byte @Nullable [] claim(LogKV db, Bucket jobs, Bucket claims, byte[] worker) {
        return db.transact(
                transaction -> {
                    try (Cursor job = transaction.scan(jobs, Range.all())) {
                        while (job.next()) {
                            if (transaction.get(claims, job.key()) == null) {
                                transaction.put(claims, job.key(), worker, Duration.ofMinutes(5));
                                return job.key();
                            }
                        }
                        return null;
                    }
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

    boolean rename(LogKV db, Bucket accounts, String from, String to) {
        return db.transact(
                transaction -> {
                    var balances = transaction.asMap(accounts, KeyCodec.ofString(), MONEY);
                    if (!balances.containsKey(from) || balances.containsKey(to)) {
                        return false;
                    }
                    balances.put(to, balances.remove(from));
                    return true;
                });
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
    void rename_movesTheBalanceOnce() {
        try (LogKV db = LogKV.inMemory()) {
            db.put(bytes("a"), MONEY.encode(7L));
            assertThat(rename(db, db, "a", "b")).isTrue();
            assertThat(rename(db, db, "a", "c")).isFalse();
            assertThat(db.get(bytes("b"))).isEqualTo(MONEY.encode(7L));
        }
    }

    @Test
    void transfer_movesWhatIsThere() {
        try (LogKV db = LogKV.inMemory()) {
            db.put(bytes("a"), MONEY.encode(100L));
            db.put(bytes("b"), MONEY.encode(5L));
            assertThat(transfer(db, db, bytes("a"), bytes("b"), 60)).isTrue();
            assertThat(transfer(db, db, bytes("a"), bytes("b"), 60)).isFalse();
            assertThat(transfer(db, db, bytes("b"), bytes("b"), 60)).isTrue();
            assertThat(db.get(bytes("a"))).isEqualTo(MONEY.encode(40L));
            assertThat(db.get(bytes("b"))).isEqualTo(MONEY.encode(65L));
        }
    }

    @Test
    void register_addressIsTaken_isRefused() {
        try (LogKV db = LogKV.inMemory()) {
            Bucket users = db.bucket("users");
            Bucket addresses = db.bucket("addresses");
            assertThat(register(db, users, addresses, bytes("1"), bytes("a@b"))).isTrue();
            assertThat(register(db, users, addresses, bytes("2"), bytes("a@b"))).isFalse();
            assertThat(users.get(bytes("2"))).isNull();
        }
    }

    @Test
    void claim_eachJobOnce() {
        try (LogKV db = LogKV.inMemory()) {
            Bucket jobs = db.bucket("jobs");
            Bucket claims = db.bucket("claims");
            jobs.put(bytes("1"), bytes("x"));
            jobs.put(bytes("2"), bytes("y"));
            for (byte[] expected : List.of(bytes("1"), bytes("2"))) {
                assertThat(claim(db, jobs, claims, bytes("me"))).isEqualTo(expected);
            }
            assertThat(claim(db, jobs, claims, bytes("me"))).isNull();
        }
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
                Pattern.compile("```java\\R((?:boolean|byte\\[\\]) .*?)```", Pattern.DOTALL)
                        .matcher(guide)
                        .results()
                        .map(GuideTest::inOneLine)
                        .toList();
        assertThat(methods).hasSize(6);
        assertThat(source.replaceAll("\\s+", " ").replace("byte @Nullable []", "byte[]"))
                .contains(methods);
    }

    private static String inOneLine(MatchResult shown) {
        return shown.group(1).replaceAll("\\s+", " ").strip();
    }
}
