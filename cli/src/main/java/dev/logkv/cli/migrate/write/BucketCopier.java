package dev.logkv.cli.migrate.write;

import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.migrate.connect.Clocks;
import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Paged;
import dev.logkv.cli.migrate.connect.Pager;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.Writes;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.cli.migrate.report.Report.Kind;
import dev.logkv.cli.migrate.report.Subject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Copies and verifies one ordinary LogKV bucket (one that holds no Redis keys). The writes are
 * idempotent, so a failed page is retried without restarting the bucket.
 */
public final class BucketCopier {

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Entry(byte[] key, byte[] value, long deadline) {}

    private final Deployment source;
    private final Destination target;
    private final byte[] bucket;

    public BucketCopier(Deployment source, Destination target, byte[] bucket) {
        this.source = source;
        this.target = target;
        this.bucket = bucket;
    }

    /** Returns whether a bucket has no entries. */
    public static boolean isEmpty(Deployment side, byte[] bucket) {
        try {
            return side.call(Request.of("KV.SCAN", bucket, "LIMIT", 1)).list().isEmpty();
        } catch (Refusal e) {
            if (e.isAboutSize()) {
                return false;
            }
            throw e;
        }
    }

    /** Copies the bucket, and returns the number of entries copied. */
    public long copy() {
        Paged<Entry> entries = entries(source);
        long copied = 0;
        try {
            if (entries.peek() == null) {
                target.progress.repeat(this::createEmpty);
            }
            while (entries.peek() != null) {
                List<Entry> page = entries.restOfPage();
                Map<byte[], Refusal> refused = target.progress.retry(() -> write(page));
                refused.forEach((key, refusal) -> report(Kind.NOT_COPIED, key, refusal.reason()));
                copied += page.size() - refused.size();
                target.progress.advance(page.size());
            }
        } catch (Refusal e) {
            String reason = "stopped after " + Humanize.count(copied) + " entries: " + e.reason();
            target.report.add(Kind.NOT_COPIED, Subject.bucket(bucket), reason);
        }
        return copied;
    }

    private void createEmpty() {
        Writes writes =
                target.writes((_, refusal) -> {
                    throw refusal;
                });
        writes.add(Request.of("KV.PUT", bucket, "", ""));
        writes.add(Request.of("KV.DEL", bucket, ""));
        writes.flush();
    }

    private Map<byte[], Refusal> write(List<Entry> entries) {
        Map<byte[], Refusal> refused = new TreeMap<>(Arrays::compareUnsigned);
        Writes writes = target.writes(refused::put);
        for (Entry entry : entries) {
            Request put = Request.of("KV.PUT", bucket, entry.key(), entry.value());
            long deadline = target.clocks.translate(bucket, entry.deadline());
            writes.add(entry.key(), deadline == Clocks.NEVER ? put : put.add("PXAT", deadline));
        }
        writes.flush();
        return refused;
    }

    /** Reports the differences, and returns the number of equal entries. */
    public long verify() {
        Paged<Entry> from = entries(source);
        Paged<Entry> to = entries(target.deployment);
        long equal = 0;
        try {
            while (from.peek() != null || to.peek() != null) {
                int order = order(from.peek(), to.peek());
                Entry expected = order <= 0 ? from.next() : null;
                Entry actual = order >= 0 ? to.next() : null;
                equal += target.progress.retry(() -> isEqual(expected, actual)) ? 1 : 0;
                target.progress.advance(1);
            }
        } catch (Refusal e) {
            target.report.add(Kind.DIFFERS, Subject.bucket(bucket), e.reason());
        }
        return equal;
    }

    private static int order(@Nullable Entry expected, @Nullable Entry actual) {
        if (expected == null || actual == null) {
            return expected == null ? 1 : -1;
        }
        return Arrays.compareUnsigned(expected.key(), actual.key());
    }

    private boolean isEqual(@Nullable Entry expected, @Nullable Entry actual) {
        if (expected == null) {
            reportUnlessDue(
                    target.deployment, Objects.requireNonNull(actual), "it is only in the target");
        } else if (actual == null) {
            reportUnlessDue(source, expected, "it is missing in the target");
        } else if (!Arrays.equals(expected.value(), actual.value())) {
            report(Kind.DIFFERS, expected.key(), "the content differs");
        } else if (!target.clocks.matches(bucket, expected.deadline(), actual.deadline(), true)) {
            report(Kind.DIFFERS, expected.key(), "the deadline differs");
        } else {
            return true;
        }
        return false;
    }

    private void reportUnlessDue(Deployment side, Entry entry, String reason) {
        if (!Clocks.isDue(side, bucket, entry.deadline())) {
            report(Kind.DIFFERS, entry.key(), reason);
        }
    }

    private void report(Kind kind, byte[] key, String reason) {
        target.report.add(kind, Subject.entry(bucket, key), reason);
    }

    private Paged<Entry> entries(Deployment side) {
        return new Paged<>(
                new Pager(),
                target.progress,
                (after, count, pager) ->
                        target.progress.retry(() -> read(side, after, count, pager)));
    }

    private List<Entry> read(Deployment side, @Nullable Entry after, int count, Pager pager) {
        Request scan = Request.of("KV.SCAN", bucket, "LIMIT", count, "WITHEXPIRY");
        List<Reply> items =
                side.call(after == null ? scan : scan.add("AFTER", after.key()), pager).list();
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < items.size(); i += 3) {
            entries.add(
                    new Entry(
                            items.get(i).bytes(),
                            items.get(i + 1).bytes(),
                            items.get(i + 2).number()));
        }
        return entries;
    }
}
