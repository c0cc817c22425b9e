package dev.logkv.server.type.list;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Change;
import dev.logkv.ChangeBatch;
import dev.logkv.ChangeFeed;
import dev.logkv.FeedStart;
import dev.logkv.build.Effort;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the entries and bytes that commands on large lists write to the store. */
@Tag("slow")
class ListWritesTest {
    private static final int SIZE = 100_000;

    /** The metadata, and two entries for each level of a tree of {@link #SIZE} elements. */
    private static final int EDIT_ENTRIES_MAX = 9;

    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void edits_inALargeList_writeAFewEntries() {
        fill("RPUSH", SIZE);
        assertThat(writes("LINSERT l BEFORE 50000 new", ":100001")).hasSizeBetween(2, 6);
        assertThat(writes("LREM l 1 70000", ":1")).hasSizeBetween(2, 5);
        assertThat(writes("LSET l 30000 other", "+OK")).hasSizeBetween(2, 6);
        server.expect("LRANGE l 49999 50001", "[49999, new, 50000]");
    }

    @Test
    void insert_manyTimesAtOnePlace_stillWritesAFewEntries() {
        fill("RPUSH", 1_000);
        int inserts = Effort.of(10_000, 1_000_000);
        RespClient client = server.client();
        for (int i = 1; i <= inserts; i++) {
            client.send("LINSERT", "l", "AFTER", 500, "inserted");
            for (int unread = i % 1_000 == 0 ? 1_000 : 0; unread > 0; unread--) {
                assertThat(client.read()).isEqualTo(":" + (1_001 + i - unread));
            }
        }
        for (int i = 1; i <= 100; i++) {
            assertThat(writes("LINSERT l AFTER 500 inserted", ":" + (1_000 + inserts + i)))
                    .hasSizeLessThanOrEqualTo(EDIT_ENTRIES_MAX);
        }
        server.expect("LINDEX l -499", "501");
    }

    @Test
    void pushAndTrim_ofACappedList_mostlyWriteOnlyTheMetadata() {
        fill("LPUSH", SIZE);
        List<Change> changes =
                writes(() -> {
                    for (int i = 0; i < 300; i++) {
                        server.expect("LPUSH l new", ":100001");
                        server.expect("LTRIM l 0 99999", "+OK");
                    }
                });
        assertThat(changes).hasSizeBetween(600, 640);
        assertThat(bytes(changes) / 600).isLessThan(700);
    }

    @ParameterizedTest
    @ValueSource(strings = {"LPUSH", "RPUSH"})
    void trim_ofALargePart_deletesRangesAndLeaksNothing(String push) {
        fill(push, SIZE);
        assertThat(writes("LTRIM l 50000 50001", "+OK"))
                .hasSizeLessThan(150)
                .hasAtLeastOneElementOfType(Change.DeleteRange.class);
        server.expect("LRANGE l 0 -1", push.equals("LPUSH") ? "[49999, 49998]" : "[50000, 50001]");
        assertThat(server.elements()).isZero();
    }

    @Test
    void commands_besideALargeElement_doNotRewriteIt() {
        String large = "x".repeat(1 << 20);
        server.expect("RPUSH l a " + large + " b", ":3");
        var changes = new ArrayList<Change>();
        changes.addAll(writes("LINSERT l BEFORE " + large + " c", ":4"));
        changes.addAll(writes("LINSERT l AFTER " + large + " d", ":5"));
        changes.addAll(writes("LREM l 0 c", ":1"));
        changes.addAll(writes("LPOP l", "a"));
        changes.addAll(writes("RPOP l 2", "[b, d]"));
        changes.addAll(writes("LPUSH l e", ":2"));
        assertThat(bytes(changes)).isLessThan(500);
        server.expect("RPOP l", large);
        assertThat(server.elements()).isZero();
    }

    @Test
    void largeList_copiedAndDeleted_isIndependentAndLeaksNothing() {
        fill("RPUSH", 10_000);
        server.expect("COPY l copy", ":1");
        server.expect("LTRIM l 1 0", "+OK");
        server.expect("LINDEX copy 5000", "5000");
        server.expect("DEL copy", ":1");
        assertThat(server.elements()).isZero();
    }

    private void fill(String push, int size) {
        var command = new ArrayList<Object>(List.of(push, "l"));
        for (int i = 0; i < size; i++) {
            command.add(i);
        }
        assertThat(server.client().call(command.toArray())).isEqualTo(":" + size);
    }

    private List<Change> writes(String command, String reply) {
        return writes(() -> server.expect(command, reply));
    }

    private List<Change> writes(Runnable commands) {
        try (ChangeFeed feed = server.store().changes(FeedStart.now())) {
            commands.run();
            server.store().sync();
            var changes = new ArrayList<Change>();
            for (ChangeBatch batch = feed.next(); batch != null; batch = feed.next()) {
                changes.addAll(batch.changes());
            }
            assertThat(changes).isNotEmpty();
            return changes;
        }
    }

    private static long bytes(List<Change> changes) {
        return changes.stream()
                .mapToLong(change -> change instanceof Change.Put put ? put.value().length : 0)
                .sum();
    }
}
