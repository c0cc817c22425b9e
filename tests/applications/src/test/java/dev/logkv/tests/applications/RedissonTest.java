package dev.logkv.tests.applications;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.tests.cluster.harness.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.Redisson;
import org.redisson.api.RAtomicLong;
import org.redisson.api.RList;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Redisson's locks. Each client stands for a process of its own. */
@Tag("slow")
class RedissonTest {
    private static final long WATCHDOG_MILLIS = 3_000;

    @RegisterExtension final TestServer server = new TestServer();

    private final List<RedissonClient> clients = new ArrayList<>();

    @AfterEach
    void shutDown() {
        clients.forEach(RedissonClient::shutdown);
    }

    @Test
    void lock_takenTwice_isHeldUntilTheSecondUnlock() {
        RLock mine = connect().getLock("account");
        RLock other = connect().getLock("account");
        mine.lock();
        mine.lock();
        assertThat(mine.getHoldCount()).isEqualTo(2);
        assertThatThrownBy(other::unlock).isInstanceOf(IllegalMonitorStateException.class);
        mine.unlock();
        assertThat(other.tryLock()).isFalse();
        mine.unlock();
        assertThat(other.tryLock()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "fair", "write"})
    void lock_underContention_losesNoUpdate(String kind) {
        var threads = new ArrayList<CompletableFuture<Void>>();
        for (RedissonClient client : List.of(connect(), connect())) {
            RAtomicLong balance = client.getAtomicLong("balance");
            RLock lock =
                    switch (kind) {
                        case "fair" -> client.getFairLock("account");
                        case "write" -> client.getReadWriteLock("account").writeLock();
                        default -> client.getLock("account");
                    };
            Runnable deposits =
                    () -> {
                        for (int i = 0; i < 25; i++) {
                            lock.lock(1, MINUTES);
                            balance.set(balance.get() + 1);
                            lock.unlock();
                        }
                    };
            threads.addAll(List.of(inThread(deposits), inThread(deposits)));
        }
        threads.forEach(CompletableFuture::join);
        assertThat(clients.getFirst().getAtomicLong("balance").get()).isEqualTo(100);
    }

    @Test
    void fairLock_withWaiters_isGrantedInTheirOrder() {
        RedissonClient client = connect();
        RLock lock = client.getFairLock("printer");
        RList<String> waiting = client.getList("redisson_lock_queue:{printer}");
        var order = new CopyOnWriteArrayList<Integer>();
        var threads = new ArrayList<CompletableFuture<Void>>();
        lock.lock();
        for (int waiter : List.of(1, 2, 3, 4)) {
            Runnable print =
                    () -> {
                        lock.lock();
                        order.add(waiter);
                        lock.unlock();
                    };
            threads.add(inThread(print));
            Await.until(() -> assertThat(waiting.size()).isEqualTo(waiter));
        }
        lock.unlock();
        threads.forEach(CompletableFuture::join);
        assertThat(order).containsExactly(1, 2, 3, 4);
    }

    @Test
    void readWriteLock_withTwoReaders_admitsAWriterAfterBoth() {
        RLock first = connect().getReadWriteLock("catalog").readLock();
        RLock second = connect().getReadWriteLock("catalog").readLock();
        RLock writer = connect().getReadWriteLock("catalog").writeLock();
        assertThat(List.of(first.tryLock(), second.tryLock())).containsOnly(true);
        first.unlock();
        assertThat(writer.tryLock()).isFalse();
        second.unlock();
        assertThat(writer.tryLock()).isTrue();
        assertThat(first.tryLock()).isFalse();
    }

    @Test
    void lease_thatExpires_passesToAWaiter() throws InterruptedException {
        RLock slow = connect().getLock("report");
        RLock waiter = connect().getLock("report");
        slow.lock(500, MILLISECONDS);
        assertThat(waiter.tryLock(1, MINUTES)).isTrue();
        assertThatThrownBy(slow::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void watchdog_whileItsClientLives_extendsTheLease() throws InterruptedException {
        RedissonClient holder = connect();
        RLock other = connect().getLock("leader");
        holder.getLock("leader").lock();
        assertThat(other.tryLock(2 * WATCHDOG_MILLIS, MILLISECONDS)).isFalse();
        holder.shutdown();
        assertThat(other.tryLock(1, MINUTES)).isTrue();
    }

    @Test
    void lock_serverKilled_isStillHeld() {
        RLock mine = connect().getLock("account");
        mine.lock(10, MINUTES);
        server.killAndRestart();
        RLock other = connect().getLock("account");
        assertThat(other.tryLock()).isFalse();
        mine.unlock();
        assertThat(other.tryLock()).isTrue();
    }

    private RedissonClient connect() {
        var config = new Config().setNettyThreads(2).setLockWatchdogTimeout(WATCHDOG_MILLIS);
        config.useSingleServer().setAddress(server.url());
        clients.add(Redisson.create(config));
        return clients.getLast();
    }

    private static CompletableFuture<Void> inThread(Runnable task) {
        return CompletableFuture.runAsync(task, Thread.ofPlatform().daemon()::start)
                .orTimeout(2, MINUTES);
    }
}
