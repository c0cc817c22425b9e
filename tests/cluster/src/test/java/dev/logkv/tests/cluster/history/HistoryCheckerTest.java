package dev.logkv.tests.cluster.history;

import static dev.logkv.tests.cluster.history.Guarantee.CURRENT;
import static dev.logkv.tests.cluster.history.Guarantee.POSSIBLY_STALE;
import static dev.logkv.tests.cluster.history.Outcome.ACKNOWLEDGED;
import static dev.logkv.tests.cluster.history.Outcome.REFUSED;
import static dev.logkv.tests.cluster.history.Outcome.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.tests.cluster.history.Request.Action;
import dev.logkv.tests.cluster.history.Violation.Kind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Gives the checker small histories, each with one anomaly or none. Times are in seconds. */
class HistoryCheckerTest {
    private static final String LEADER = "leader";

    private final List<Operation> history = new ArrayList<>();

    @Test
    void list_overlappingAndUnknownAppends_isAccepted() {
        acknowledged(1, 4, "APPEND l a", ":2");
        acknowledged(2, 3, "APPEND l b", ":1");
        add(2, 3, "APPEND l c", UNKNOWN, "");
        add(2, 3, "APPEND l d", UNKNOWN, "");
        add(2, 3, "APPEND l e", REFUSED, "");
        acknowledged(2, 6, "READ_LIST l", "[]");
        acknowledged(5, 6, "LENGTH l", ":2");
        add(7, 8, "READ_LIST l", REFUSED, "-TRYAGAIN");
        acknowledged(9, 10, "READ_LIST l", "[b, a, c]");

        assertThat(violations()).isEmpty();
    }

    @Test
    void list_lacksAcknowledgedValue_isLost() {
        acknowledged(1, 2, "APPEND l a", ":1");
        acknowledged(3, 4, "READ_LIST l", "[]");

        assertThat(violations()).containsExactly(Kind.LOST);
    }

    @Test
    void list_hasUnknownValueTwice_isDuplicated() {
        add(1, 2, "APPEND l a", UNKNOWN, "");
        acknowledged(3, 4, "READ_LIST l", "[a, a]");

        assertThat(violations()).containsExactly(Kind.DUPLICATED);
    }

    @Test
    void list_hasRefusedAndForeignValues_reportsBoth() {
        add(1, 2, "APPEND l a", REFUSED, "-MOVED");
        acknowledged(3, 4, "READ_LIST l", "[a, x]");

        assertThat(violations()).containsExactly(Kind.REFUSED_BUT_APPLIED, Kind.INVENTED);
    }

    @Test
    void append_twoAtOnePosition_isMisplaced() {
        acknowledged(1, 2, "APPEND l a", ":1");
        acknowledged(1, 2, "APPEND l b", ":1");
        acknowledged(3, 4, "READ_LIST l", "[a, b]");

        assertThat(violations()).containsExactly(Kind.MISPLACED);
    }

    @Test
    void append_placedBeforeAnEarlierOne_isReordered() {
        acknowledged(1, 2, "APPEND l a", ":2");
        add(3, 4, "APPEND l b", UNKNOWN, "");
        acknowledged(5, 6, "READ_LIST l", "[b, a]");

        assertThat(violations()).containsExactly(Kind.REORDERED);
    }

    @Test
    void read_missesAnAcknowledgedOrObservedValue_isStale() {
        acknowledged(1, 2, "APPEND l a", ":1");
        acknowledged(3, 4, "READ_LIST l", "[]");
        add(5, 6, "APPEND l b", UNKNOWN, "");
        acknowledged(7, 8, "READ_LIST l", "[a, b]");
        acknowledged(9, 10, "LENGTH l", ":1");
        acknowledged(11, 12, "READ_LIST l", "[a, b]");

        assertThat(violations()).containsExactly(Kind.STALE_READ, Kind.STALE_READ);
    }

    @Test
    void read_seesValueThatIsRolledBack_hasDiverged() {
        add(1, 2, "APPEND l a", UNKNOWN, "");
        acknowledged(1, 4, "APPEND l b", ":1");
        acknowledged(1, 4, "READ_LIST l", "[a]");
        acknowledged(5, 6, "READ_LIST l", "[b]");

        assertThat(violations()).containsExactly(Kind.DIVERGED);
    }

    @Test
    void followerRead_missesAnAcknowledgedValue_isAcceptedOnlyDuringAFault() {
        acknowledged(1, 4, "APPEND l a", ":1");
        readOnly(2, 3, "f", CURRENT, "[]");
        readOnly(5, 6, "f", POSSIBLY_STALE, "[]");
        acknowledged(9, 10, "READ_LIST l", "[a]");
        assertThat(violations()).isEmpty();

        readOnly(7, 8, "f", CURRENT, "[]");
        assertThat(violations()).containsExactly(Kind.STALE_FOLLOWER_READ);
    }

    @Test
    void read_missesAValueThatAFollowerReturned_isStale() {
        add(1, 2, "APPEND l a", UNKNOWN, "");
        readOnly(3, 4, "f", POSSIBLY_STALE, "[a]");
        readOnly(5, 6, "g", CURRENT, "[]");
        acknowledged(7, 8, "READ_LIST l", "[]");
        acknowledged(9, 10, "READ_LIST l", "[a]");

        assertThat(violations()).containsExactly(Kind.STALE_FOLLOWER_READ, Kind.STALE_READ);
    }

    @Test
    void staleRead_olderThanAnEarlierRead_isAcceptedOnlyOnAnotherNode() {
        acknowledged(1, 2, "APPEND l a", ":1");
        readOnly(3, 5, "f", CURRENT, "[a]");
        readOnly(4, 6, "f", POSSIBLY_STALE, "[]");
        readOnly(6, 7, "g", POSSIBLY_STALE, "[]");
        acknowledged(9, 10, "READ_LIST l", "[a]");
        assertThat(violations()).isEmpty();

        readOnly(7, 8, "f", POSSIBLY_STALE, "[]");
        assertThat(violations()).containsExactly(Kind.NOT_MONOTONIC);
    }

    @Test
    void staleRead_missesAWriteThatItsNodeAcknowledged_isNotMonotonic() {
        acknowledged(1, 2, "APPEND l a", ":1");
        readOnly(3, 4, LEADER, POSSIBLY_STALE, "[]");
        acknowledged(5, 6, "READ_LIST l", "[a]");

        assertThat(violations()).containsExactly(Kind.NOT_MONOTONIC);
    }

    @Test
    void staleRead_returnsAStateThatWasNeverCommitted_hasDiverged() {
        acknowledged(1, 2, "APPEND l a", ":1");
        acknowledged(3, 4, "APPEND l b", ":2");
        add(3, 4, "APPEND l lost", UNKNOWN, "");
        readOnly(5, 6, "f", POSSIBLY_STALE, "[a, lost]");
        readOnly(5, 6, "g", POSSIBLY_STALE, "[b]");
        acknowledged(7, 8, "READ_LIST l", "[a, b]");

        assertThat(violations()).containsExactly(Kind.DIVERGED, Kind.DIVERGED);
    }

    @Test
    void staleRead_returnsAValueBeforeItIsWritten_isReordered() {
        readOnly(1, 2, "f", POSSIBLY_STALE, "[a]");
        acknowledged(3, 4, "APPEND l a", ":1");
        acknowledged(5, 6, "READ_LIST l", "[a]");

        assertThat(violations()).containsExactly(Kind.REORDERED);
    }

    @Test
    void transaction_appliedInPartAfterAChange_reportsBoth() {
        acknowledged(1, 2, "APPEND l a", ":1");
        add(3, 4, "APPEND l t 0", UNKNOWN, "");
        add(3, 4, "APPEND m t", UNKNOWN, "");
        acknowledged(5, 6, "READ_LIST l", "[a, t]");
        acknowledged(5, 6, "READ_LIST m", "[]");

        assertThat(violations()).containsExactly(Kind.WATCH_IGNORED, Kind.NOT_ATOMIC);
    }

    @Test
    void register_unknownWritesApplyLateOrNever_isAccepted() {
        add(1, 2, "PUT r a", UNKNOWN, "");
        add(1, 2, "PUT r never", UNKNOWN, "");
        acknowledged(3, 4, "GET r", "nil");
        acknowledged(5, 8, "CAS r b a", ":1");
        acknowledged(6, 7, "CAS r c a", ":0");
        acknowledged(9, 10, "GET r", "b");
        acknowledged(11, 12, "PUT_EXPIRING r e", "+OK");
        acknowledged(13, 14, "GET r", "e");
        acknowledged(15, 16, "GET r", "nil");

        assertThat(violations()).isEmpty();
    }

    @Test
    void register_eachAnomaly_isNotLinearizable() {
        acknowledged(1, 2, "PUT stale a", "+OK");
        acknowledged(3, 6, "PUT stale b", "+OK");
        acknowledged(4, 5, "GET stale", "b");
        acknowledged(5.5, 7, "GET stale", "a");

        add(1, 2, "PUT refused a", REFUSED, "-TRYAGAIN");
        acknowledged(3, 4, "GET refused", "a");

        acknowledged(1, 2, "PUT swapped a", "+OK");
        acknowledged(3, 4, "CAS swapped b a", ":1");
        acknowledged(3, 4, "CAS swapped c a", ":1");

        acknowledged(1, 2, "PUT_EXPIRING revived a", "+OK");
        acknowledged(3, 4, "GET revived", "nil");
        acknowledged(5, 6, "GET revived", "a");

        acknowledged(1, 2, "PUT_EXPIRING immortal a", "+OK");
        acknowledged(20, 21, "GET immortal", "a");

        assertThat(keysThatAreNotLinearizable())
                .containsExactly("immortal", "refused", "revived", "stale", "swapped");
    }

    @Test
    void queue_valueIsMissing_isAcceptedOnlyAfterAnUnknownPop() {
        for (String key : List.of("lost", "popped")) {
            acknowledged(1, 2, "PUSH " + key + " a", ":1");
            add(3, 4, "POP " + key, key.equals("lost") ? REFUSED : UNKNOWN, "");
            acknowledged(5, 6, "READ_QUEUE " + key, "[]");
        }

        assertThat(keysThatAreNotLinearizable()).containsExactly("lost");
    }

    @Test
    void queue_valueIsPoppedTwice_isNotLinearizable() {
        acknowledged(2, 3, "PUSH q a", ":1");
        acknowledged(1, 4, "POP q", "[q, a]");
        assertThat(violations()).isEmpty();

        acknowledged(1, 4, "POP q", "[q, a]");
        assertThat(violations()).containsExactly(Kind.NOT_LINEARIZABLE);
    }

    private List<Kind> violations() {
        return HistoryChecker.check(history).stream().map(Violation::kind).toList();
    }

    private List<String> keysThatAreNotLinearizable() {
        return HistoryChecker.check(history).stream()
                .map(violation -> violation.evidence().getFirst().request().key())
                .toList();
    }

    private void acknowledged(double start, double end, String request, String reply) {
        add(start, end, request, ACKNOWLEDGED, reply);
    }

    /** Adds a read of the list {@code l} after {@code READONLY}. */
    private void readOnly(
            double start, double end, String node, Guarantee guarantee, String reply) {
        history.add(
                new Operation(
                        Request.read(Action.READ_LIST, "l"),
                        node,
                        guarantee,
                        ACKNOWLEDGED,
                        reply,
                        (long) (start * 1e9),
                        (long) (end * 1e9)));
    }

    /** The request is an action, a key, and optionally a value and what is expected. */
    private void add(double start, double end, String request, Outcome outcome, String reply) {
        String[] words = (request + "  ").split(" ", -1);
        history.add(
                new Operation(
                        new Request(Action.valueOf(words[0]), words[1], words[2], words[3]),
                        LEADER,
                        Guarantee.LEADER,
                        outcome,
                        reply,
                        (long) (start * 1e9),
                        (long) (end * 1e9)));
    }
}
