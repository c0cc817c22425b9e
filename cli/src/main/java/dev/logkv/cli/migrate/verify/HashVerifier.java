package dev.logkv.cli.migrate.verify;

import dev.logkv.cli.migrate.connect.Clocks;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.ValueType;
import dev.logkv.cli.migrate.connect.ValueType.Page;
import dev.logkv.cli.migrate.read.FieldDeadlines;
import dev.logkv.cli.migrate.report.Report;
import dev.logkv.cli.migrate.write.Destination;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares the source's and the target's copy of a hash whose fields have expiry times. Fields that
 * could expire during the comparison are ignored on both sides.
 */
final class HashVerifier {
    private final Destination target;
    private final byte[] key;

    /** Only fields that outlive this time, on the target's clock, are compared. */
    private final long horizon;

    private long expectedCount;
    private @Nullable String difference;

    private HashVerifier(Destination target, byte[] key, long horizon) {
        this.target = target;
        this.key = key;
        this.horizon = horizon;
    }

    /**
     * Returns how the hash differs, or null.
     *
     * @param expected the source's hash, as a function that calls a visitor for each page
     * @param marginMillis how much earlier a field may expire in the source than in the target
     */
    static @Nullable String difference(
            Destination target, byte[] key, Consumer<Consumer<Page>> expected, long marginMillis) {
        for (long allowedMillis = Destination.SLACK_MILLIS; ; ) {
            long start = target.now(key);
            String difference =
                    new HashVerifier(target, key, start + allowedMillis + marginMillis)
                            .compare(expected);
            long elapsed = difference == null ? 0 : target.now(key) - start;
            if (elapsed < allowedMillis) {
                return difference;
            }
            // The comparison took so long that a compared field may have expired. Retry with more
            // time.
            allowedMillis = 2 * elapsed;
        }
    }

    private @Nullable String compare(Consumer<Consumer<Page>> expected) {
        expected.accept(this::lookUp);
        if (difference != null) {
            return difference;
        }
        long[] actualCount = {0};
        target.reader.forEachPage(
                ValueType.HASH,
                key,
                page -> {
                    actualCount[0] += page.deadlines().stream().filter(this::counts).count();
                    target.progress.advance(0);
                });
        // Only a higher count in the target is a difference: the source's scan may count a field
        // twice.
        return actualCount[0] > expectedCount ? Report.CONTENT_DIFFERS : null;
    }

    private void lookUp(Page page) {
        if (difference != null || page.items().isEmpty()) {
            return;
        }
        List<Request> requests = new ArrayList<>(List.of(FieldDeadlines.ask(key, page)));
        requests.addAll(ValueType.HASH.lookUp(key, page));
        List<Reply> replies = target.deployment.run(requests, null);
        List<Reply> values =
                replies.stream().skip(1).flatMap(reply -> reply.list().stream()).toList();
        for (int i = 0; i < values.size(); i++) {
            long deadline = target.clocks.translate(key, page.deadline(i));
            if (!counts(deadline)) {
                continue;
            }
            expectedCount++;
            if (values.get(i).isNull()
                    || !Arrays.equals(values.get(i).bytes(), page.items().get(2 * i + 1))) {
                difference = Report.CONTENT_DIFFERS;
            } else if (replies.getFirst().at(i).number() != deadline) {
                difference = "a field's deadline differs";
            }
        }
        target.progress.advance(0);
    }

    private boolean counts(long deadline) {
        return deadline == Clocks.NEVER || deadline > horizon;
    }
}
