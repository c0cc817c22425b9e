package dev.logkv.engine.store.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.engine.base.encoding.ThreadStripes;
import org.junit.jupiter.api.Test;

/** Tests waiting for earlier point reads to end while new ones keep starting. */
class PointReadsTest {

    private final PointReads reads =
            new PointReads(new long[ThreadStripes.length(ThreadStripes.LONGS)]);

    @Test
    void await_readOfTheTicketGoesOn_isFalseUntilItEnds() {
        int read = reads.begin();
        long ticket = reads.ticket();
        assertThat(reads.await(ticket)).isFalse();
        assertThat(reads.await(ticket)).isFalse();

        reads.end(read);

        assertThat(reads.await(ticket)).isTrue();
    }

    /** Some read is always in progress, as under sustained load from many threads. */
    @Test
    void await_readsOverlapWithoutAnEnd_isTrueOnceThoseOfTheTicketHaveEnded() {
        int read = reads.begin();
        for (int i = 0; i < 10; i++) {
            long ticket = reads.ticket();
            assertThat(reads.await(ticket)).isFalse();
            int next = reads.begin();
            reads.end(read);
            assertThat(reads.await(ticket)).as("round %d", i).isTrue();
            read = next;
        }
    }
}
