package dev.logkv.server.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which of the long reads may run. */
class WorkQueueTest {
    private final WorkQueue queue = new WorkQueue(2, 100);
    private final WorkQueue.Place first = queue.join();
    private final WorkQueue.Place second = queue.join();
    private final WorkQueue.Place third = queue.join();

    @Test
    void await_beyondTheCores_succeedsOnceAnEarlierReadHasLeft() throws InterruptedException {
        assertThat(List.of(first.await(1), second.await(1), third.await(1)))
                .containsExactly(true, true, false);

        second.leave();

        assertThat(third.await(1)).isTrue();
    }

    @Test
    void await_beyondTheMemory_succeedsOnlyForTheFirst() throws InterruptedException {
        first.use(1000);
        second.use(101);
        assertThat(List.of(first.await(1), second.await(1))).containsExactly(true, false);

        first.leave();

        assertThat(List.of(second.await(1), third.await(1))).containsExactly(true, true);
    }

    @Test
    void stalledReads_freeTheirCores_butNotTheirMemory() throws InterruptedException {
        first.use(60);
        first.stall();
        assertThat(third.await(1)).isTrue();
        second.use(60);
        second.stall();
        assertThat(third.await(1)).isFalse();

        first.leave();

        assertThat(third.await(1)).isTrue();
    }
}
