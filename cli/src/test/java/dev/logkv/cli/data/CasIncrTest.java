package dev.logkv.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.cli.Cli;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the {@code cas} and {@code incr} commands. */
@Tag("text")
class CasIncrTest {

    private static final Cli.Result DONE = new Cli.Result(0, "", "");
    private static final Cli.Result OTHER = new Cli.Result(1, "", "");

    @TempDir Path temp;
    private Path store;

    @BeforeEach
    void nameStore() {
        store = temp.resolve("store");
    }

    @Test
    void cas_replacesOnlyWhatIsExpected() {
        assertThat(Cli.run("cas", store, "leader", "a", "--absent")).isEqualTo(DONE);
        assertThat(Cli.run("cas", store, "leader", "b", "--absent")).isEqualTo(OTHER);
        assertThat(Cli.run("cas", store, "leader", "c", "--expect", "b")).isEqualTo(OTHER);
        assertThat(Cli.run("cas", store, "leader", "b", "--expect", "a", "--sync")).isEqualTo(DONE);
        assertThat(Cli.run("get", store, "leader").out()).isEqualTo("b\n");
    }

    @Test
    void cas_withoutOrWithBothConditions_isNotUnderstood() {
        assertThat(Cli.run("cas", store, "k", "v").exitCode()).isEqualTo(2);
        assertThat(Cli.run("cas", store, "k", "v", "--absent", "--expect", "w").exitCode())
                .isEqualTo(2);
        assertThat(store).doesNotExist();
    }

    @Test
    void cas_expectedValueWithoutAStoreOrABucket_createsNothing() {
        assertThat(Cli.run("cas", store, "k", "v", "--expect", "w").exitCode()).isEqualTo(4);
        assertThat(store).doesNotExist();
        Cli.run("put", store, "k", "w");
        Cli.Result result = Cli.run("cas", store, "k", "v", "--expect", "w", "--bucket", "other");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("there is no bucket 'other'");
        assertThat(Cli.run("stats", store, "--json").out()).contains("\"buckets\":[]");
    }

    @Test
    void incr_countsInDecimalText() {
        assertThat(Cli.run("incr", store, "n").out()).isEqualTo("1\n");
        assertThat(Cli.run("incr", store, "n", "41").out()).isEqualTo("42\n");
        assertThat(Cli.run("incr", store, "n", "--", "-50").out()).isEqualTo("-8\n");
        assertThat(Cli.run("get", store, "n").out()).isEqualTo("-8\n");
    }

    @Test
    void incr_binary_countsAsTheLibraryDoes() {
        assertThat(Cli.run("incr", store, "n", "258", "--binary").out()).isEqualTo("258\n");
        assertThat(Cli.run("get", store, "6e", "--hex").out()).isEqualTo("0000000000000102\n");
    }

    @Test
    void incr_anotherFormOrAnOverflow_isRefusedAndStays() {
        for (String value : new String[] {"abc", "007", "+1", "1.5", ""}) {
            Cli.run("put", store, "n", value);
            Cli.Result result = Cli.run("incr", store, "n");
            assertThat(result.exitCode()).as(value).isEqualTo(4);
            assertThat(result.err()).contains("'n'");
            assertThat(Cli.run("get", store, "n").out()).isEqualTo(value + "\n");
        }
        Cli.run("put", store, "n", "9999999999999999999");
        assertThat(Cli.run("incr", store, "n").err()).contains("'n' would exceed");
        Cli.run("put", store, "n", Long.toString(Long.MAX_VALUE));
        assertThat(Cli.run("incr", store, "n").err()).contains("would exceed");
        assertThat(Cli.run("incr", store, "n", "--binary").err())
                .contains("a counter must be 8 bytes");
    }

    @Test
    void casAndIncr_ttlOptions_setOrKeepTheExpiry() {
        Instant first = expiryAfter("incr", store, "k", "--keep-ttl", "--ttl", "1d");
        assertThat(first).isNotNull();
        assertThat(expiryAfter("incr", store, "k", "--keep-ttl", "--ttl", "7d")).isEqualTo(first);
        assertThat(expiryAfter("cas", store, "k", "5", "--expect", "2", "--keep-ttl"))
                .isEqualTo(first);
        Instant second = expiryAfter("cas", store, "k", "12345678", "--expect", "5", "--ttl", "7d");
        assertThat(second).isAfter(first);
        assertThat(expiryAfter("incr", store, "k", "--binary", "--keep-ttl")).isEqualTo(second);
        assertThat(expiryAfter("incr", store, "k")).isEqualTo(second);
        assertThat(Cli.run("cas", store, "n", "v", "--absent", "--ttl", "0s").exitCode())
                .isEqualTo(2);
    }

    private @Nullable Instant expiryAfter(Object... arguments) {
        assertThat(Cli.run(arguments).exitCode()).isZero();
        try (LogKV db = LogKV.openReadOnly(store)) {
            return Objects.requireNonNull(db.first()).expiry();
        }
    }
}
