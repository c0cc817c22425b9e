package dev.logkv.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.Options;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the demo's transfers preserve the total balance, and that a partial one is detected.
 */
class AccountsTest {

    @TempDir Path directory;

    private LogKV db;
    private Accounts accounts;

    @BeforeEach
    void open() {
        db = LogKV.open(directory, Options.builder().segmentBytes(1 << 20).build());
        accounts = new Accounts(db);
        accounts.open();
    }

    @AfterEach
    void close() {
        db.close();
    }

    @Test
    void transfers_ofSeveralThreads_leaveTheSum() throws Exception {
        try (var threads = Executors.newFixedThreadPool(4)) {
            var moves =
                    IntStream.range(0, 200)
                            .<Callable<Boolean>>mapToObj(
                                    i -> () -> accounts.move(i % 3, (i + 1) % 3, 1))
                            .toList();
            for (var moved : threads.invokeAll(moves)) {
                assertThat(moved.get()).isTrue();
            }
        }

        assertThat(accounts.total()).isEqualTo(new Accounts.Balance(Accounts.SUM, 400));
    }

    @Test
    void transferToTheSameAccount_changesNoMoney() {
        assertThat(accounts.move(0, 0, 5)).isTrue();

        assertThat(accounts.total()).isEqualTo(new Accounts.Balance(Accounts.SUM, 2));
    }

    @Test
    void moneyThatIsNotThere_isNotMoved() {
        assertThat(accounts.move(0, 1, Accounts.SUM)).isFalse();

        assertThat(accounts.total()).isEqualTo(new Accounts.Balance(Accounts.SUM, 0));
    }

    @Test
    void halfATransfer_showsInTheSum() {
        db.bucket("accounts").put(new byte[] {'0'}, "995,1".getBytes(StandardCharsets.UTF_8));

        assertThat(accounts.total().money()).isEqualTo(Accounts.SUM - 5);
    }
}
