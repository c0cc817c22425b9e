package dev.logkv.server.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.connection.OutputRule.Kind;
import dev.logkv.server.connection.OutputRule.Memory;
import dev.logkv.server.connection.OutputRule.Reader;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the rule for a heap of 176 MiB. The output may then take 44 MiB, one client's 32 MiB, and a
 * reply 16 MiB. A turn's bound is 4 MiB, or 1 MiB, and a client's excess begins at 5 MiB.
 */
class OutputRuleTest {
    private static final long KIB = 1 << 10;
    private static final long MIB = 1 << 20;

    private final OutputRule rule = new OutputRule(Limits.of(100, 176 * MIB, 0, 0));

    /** What the other clients have not read. */
    enum Others {
        IDLE(0, 0, false, false),
        /** One paused subscriber, which has all that a client may have. */
        SUBSCRIBER(32, 27, false, false),
        SUBSCRIBER_AND_WAITER(32, 27, false, true),
        /** Two paused subscribers, which leave no memory. */
        SUBSCRIBERS(43, 33, false, false),
        /** Many clients, which leave room for the largest reply. */
        BUSY(20, 0, false, false),
        /** As {@link #BUSY}, but that room is set aside for a woken client. */
        WOKEN(20, 0, true, false),
        CROWD(30, 0, false, true),
        LARGE_CROWD(40, 0, false, true),
        FULL(43, 0, false, true);

        private final Memory memory;

        Others(long unread, long excess, boolean isSetAside, boolean hasWaiters) {
            memory = new Memory(unread * MIB, excess * MIB, 0, isSetAside, hasWaiters);
        }
    }

    /** How a client reads, and how much input its turn has after the next request. */
    enum Sender {
        SINGLE(false, 0),
        SLOW(false, 100),
        LIGHT(true, 100),
        PROMPT(true, 10_000),
        WOKEN(false, 100);

        private final boolean isPrompt;
        private final long bytesLeft;

        Sender(boolean isPrompt, long bytesLeft) {
            this.isPrompt = isPrompt;
            this.bytesLeft = bytesLeft;
        }

        Reader reader(long replyBytes, long lateBytes) {
            return new Reader(
                    this == WOKEN,
                    isPrompt,
                    replyBytes > 0,
                    false,
                    bytesLeft,
                    replyBytes,
                    lateBytes);
        }
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    # others,              client, request,  begins a turn, limit
                    IDLE,                  SLOW,   ORDINARY, true,  none
                    BUSY,                  SLOW,   ORDINARY, true,  none
                    SUBSCRIBER,            SLOW,   ORDINARY, true,  6144 KiB
                    SUBSCRIBER_AND_WAITER, SLOW,   ORDINARY, true,  1024 KiB
                    WOKEN,                 WOKEN,  ORDINARY, true,  none
                    WOKEN,                 SLOW,   ORDINARY, true,  0 B
                    CROWD,                 SINGLE, ORDINARY, true,  16 KiB
                    CROWD,                 SINGLE, FINAL,    true,  none
                    CROWD,                 SLOW,   ORDINARY, true,  0 B
                    CROWD,                 SLOW,   FINAL,    true,  0 B
                    CROWD,                 SLOW,   BRIEF,    true,  0 B
                    CROWD,                 SLOW,   BRIEF,    false, none
                    CROWD,                 PROMPT, ORDINARY, true,  16 KiB
                    LARGE_CROWD,           PROMPT, ORDINARY, true,  0 B
                    LARGE_CROWD,           LIGHT,  ORDINARY, true,  1024 KiB
                    FULL,                  LIGHT,  ORDINARY, true,  0 B
                    FULL,                  SINGLE, ORDINARY, true,  16 KiB
                    FULL,                  SLOW,   BLOCKING, true,  none
                    FULL,                  SLOW,   BEGUN,    true,  none
                    """)
    void decide_beforeATurn(
            Others others, Sender sender, Kind kind, boolean beginsTurn, String limit) {
        assertThat(describe(rule.decide(others.memory, sender.reader(0, 0), kind, beginsTurn)))
                .isEqualTo(limit);
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    # others,              KiB of replies, of late ones, request, limit
                    IDLE,                  4096,  0,  ORDINARY, none
                    IDLE,                  4097,  0,  ORDINARY, late 16 KiB
                    IDLE,                  16000, 63, ORDINARY, late 16 KiB
                    IDLE,                  16000, 64, ORDINARY, late 256 B
                    IDLE,                  16000, 0,  BLOCKING, late 16 KiB
                    IDLE,                  16000, 64, BLOCKING, late 256 B
                    IDLE,                  16000, 0,  FINAL,    late none
                    IDLE,                  16000, 64, FINAL,    late 0 B
                    IDLE,                  16000, 0,  BEGUN,    late none
                    IDLE,                  16000, 64, BEGUN,    late 0 B
                    IDLE,                  16000, 64, BRIEF,    late none
                    SUBSCRIBER,            4096,  0,  ORDINARY, 6144 KiB
                    SUBSCRIBER,            4097,  0,  ORDINARY, late 16 KiB
                    SUBSCRIBER_AND_WAITER, 4096,  0,  ORDINARY, 1024 KiB
                    SUBSCRIBERS,           1025,  0,  ORDINARY, late 16 KiB
                    BUSY,                  1024,  0,  ORDINARY, none
                    BUSY,                  1025,  0,  ORDINARY, late 16 KiB
                    FULL,                  24,    0,  ORDINARY, 1000 KiB
                    FULL,                  1020,  0,  ORDINARY, 16 KiB
                    FULL,                  1020,  0,  FINAL,    none
                    FULL,                  16000, 0,  ORDINARY, late 16 KiB
                    """)
    void decide_withinATurn(Others others, long replies, long late, Kind kind, String limit) {
        Reader reader = Sender.SLOW.reader(replies * KIB, late * KIB);

        assertThat(describe(rule.decide(others.memory, reader, kind, true))).isEqualTo(limit);
    }

    private static String describe(ReplyLimit limit) {
        long bytes = limit.bytes();
        String size = bytes < KIB ? bytes + " B" : bytes / KIB + " KiB";
        return (limit.isLate() ? "late " : "") + (bytes == Long.MAX_VALUE ? "none" : size);
    }
}
