package dev.logkv.engine.base.task;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Event;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the delivery of events to the logger and the listener, also if they throw or block. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("text")
final class EventsTest {

    private static final long UNTIL_TOLD = 3_600_000;

    private final IOException cause = new IOException("disk");
    private final Event fault = new Event.TaskFailed("syncer", 1, 10, cause);
    private final Event news = new Event.TaskRecovered("syncer", 1);
    private final Logger logger = Logger.getLogger("dev.logkv");
    private final List<LogRecord> records = new ArrayList<>();
    private final List<Event> heard = new ArrayList<>();
    private final Semaphore logged = new Semaphore(0);
    private final Handler handler = new ListHandler();

    @BeforeEach
    void listenToTheLog() {
        logger.setUseParentHandlers(false);
        logger.addHandler(handler);
    }

    @AfterEach
    void leaveTheLog() {
        logger.removeHandler(handler);
        logger.setUseParentHandlers(true);
        logger.setLevel(null);
    }

    @Test
    void fire_fault_isAWarningWithItsCause() {
        tell(heard::add, fault);

        assertThat(heard).containsExactly(fault);
        assertThat(records).hasSize(1);
        assertThat(records.getFirst().getLevel()).isEqualTo(Level.WARNING);
        assertThat(records.getFirst().getMessage()).isEqualTo(fault.message());
        assertThat(records.getFirst().getThrown()).isSameAs(cause);
    }

    @Test
    void fire_news_isQuietByDefault() {
        tell(heard::add, news);

        assertThat(heard).containsExactly(news);
        assertThat(records).isEmpty();
    }

    @Test
    void fire_newsAskedFor_isLogged() {
        logger.setLevel(Level.FINE);

        tell(heard::add, news);

        assertThat(records).extracting(LogRecord::getMessage).containsExactly(news.message());
    }

    @Test
    void fire_messageWithBraces_isLoggedAsItIs() {
        Event braces = new Event.TurnedReadOnly("segment {0} is full of 'quotes'", null);

        tell(heard::add, braces);

        assertThat(records).extracting(LogRecord::getMessage).containsExactly(braces.message());
        assertThat(records.getFirst().getParameters()).isNull();
    }

    @Test
    void fire_listenerThrows_isLoggedAndHearsOfTheNextOne() {
        Error thrown = new StackOverflowError("injected");

        tell(
                event -> {
                    heard.add(event);
                    throw thrown;
                },
                news,
                news);

        assertThat(heard).containsExactly(news, news);
        assertThat(records).hasSize(2);
        assertThat(records.getFirst().getLevel()).isEqualTo(Level.WARNING);
        assertThat(records.getFirst().getThrown()).isSameAs(thrown);
    }

    @Test
    void fire_logThrows_theListenerHearsOfItAllTheSame() {
        logger.setFilter(ignored -> {
            throw new OutOfMemoryError("injected");
        });
        try {
            tell(heard::add, fault);
        } finally {
            logger.setFilter(null);
        }

        assertThat(heard).containsExactly(fault);
    }

    @Test
    void fire_many_areToldInOrderOnDaemonThreadsThatEnd() {
        List<Thread> threads = new ArrayList<>();
        Event[] many =
                IntStream.range(0, 900)
                        .mapToObj(i -> new Event.TaskRecovered("syncer", i))
                        .toArray(Event[]::new);

        tell(
                event -> {
                    assertThat(Thread.interrupted()).as("left by the call before").isFalse();
                    heard.add(event);
                    threads.add(Thread.currentThread());
                    Thread.currentThread().interrupt();
                },
                many);

        assertThat(heard).containsExactly(many);
        assertThat(threads)
                .allMatch(Thread::isDaemon)
                .allMatch(thread -> thread.getName().equals("logkv-test-events"))
                .noneMatch(Thread::isAlive);
    }

    @Test
    void fire_listenerDoesNotReturn_dropsWhatIsTooMuchAndLogsIt() throws InterruptedException {
        CountDownLatch called = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        Events events =
                events(event -> {
                    heard.add(event);
                    called.countDown();
                    awaitOrFail(release);
                });
        events.fire(fault);
        called.await();

        for (int i = 0; i < CallbackDispatcher.WAITING_MAX + 5; i++) {
            logged.acquire(); // one at a time, so that logging keeps up
            events.fire(fault);
        }
        release.countDown();
        events.await();

        assertThat(heard).hasSize(1 + CallbackDispatcher.WAITING_MAX);
        assertThat(records)
                .extracting(LogRecord::getMessage)
                .filteredOn(message -> !message.equals(fault.message()))
                .containsExactly(
                        "the event listener is too slow and has missed 1 events",
                        "the event listener is too slow and has missed 2 events",
                        "the event listener is too slow and has missed 4 events");
    }

    @Test
    void fire_logDoesNotReturn_theListenerHearsAllAndTheLogSaysWhatIsMissing()
            throws InterruptedException {
        CountDownLatch called = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        Semaphore told = new Semaphore(0);
        logger.setFilter(ignored -> {
            called.countDown();
            awaitOrFail(release);
            return true;
        });
        try {
            Events events = events(ignored -> told.release());
            events.fire(fault);
            called.await();
            for (int i = 0; i < CallbackDispatcher.WAITING_MAX + 5; i++) {
                events.fire(fault);
                told.acquire();
            }
            release.countDown();
            events.await();
        } finally {
            logger.setFilter(null);
        }

        assertThat(records)
                .extracting(LogRecord::getMessage)
                .filteredOn(message -> !message.equals(fault.message()))
                .containsExactly(
                        "5 log messages were dropped so far, because the logger is too slow");
    }

    @Test
    void await_byTheListener_returnsAtOnce() {
        Events[] events = new Events[1];
        events[0] =
                events(event -> {
                    events[0].await();
                    heard.add(event);
                });

        events[0].fire(news);
        events[0].fire(news);
        events[0].await();

        assertThat(heard).containsExactly(news, news);
    }

    @Test
    void await_listenerDoesNotReturn_endsAtTheLimitAndKeepsTheInterruptFlag() {
        CountDownLatch release = new CountDownLatch(1);
        Events events =
                new Events(ignored -> awaitOrFail(release), new ThreadScheduler("logkv-test-"), 0);
        events.fire(news);

        Thread.currentThread().interrupt();
        events.await();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(release.getCount()).as("the listener waits still").isEqualTo(1);
        release.countDown();
    }

    /** Fires events and waits until they are delivered. */
    private static void tell(Consumer<Event> listener, Event... fired) {
        Events events = events(listener);
        for (Event event : fired) {
            events.fire(event);
        }
        events.await();
    }

    private static Events events(Consumer<Event> listener) {
        return new Events(listener, new ThreadScheduler("logkv-test-"), UNTIL_TOLD);
    }

    private static void awaitOrFail(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private final class ListHandler extends Handler {

        @Override
        public void publish(LogRecord record) {
            records.add(record);
            logged.release();
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
