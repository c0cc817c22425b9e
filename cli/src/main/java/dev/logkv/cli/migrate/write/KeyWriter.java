package dev.logkv.cli.migrate.write;

import dev.logkv.cli.migrate.connect.Clocks;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.ValueType;
import dev.logkv.cli.migrate.connect.ValueType.Page;
import dev.logkv.cli.migrate.connect.Writes;
import dev.logkv.cli.migrate.read.FieldDeadlines;
import dev.logkv.cli.migrate.read.KeyState;
import dev.logkv.cli.migrate.read.KeyState.Elements;
import dev.logkv.cli.migrate.read.KeyState.Unreadable;
import dev.logkv.cli.migrate.read.StreamView;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.cli.migrate.report.Report.Kind;
import dev.logkv.cli.migrate.report.Subject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Writes {@link KeyState}s to the target's selected database. Every attempt to write a key starts
 * by replacing or deleting it, so neither a duplicate in a scan nor a retry adds an element twice.
 */
public final class KeyWriter {

    private static final byte[] HYPERLOGLOG_MAGIC = {'H', 'Y', 'L', 'L'};
    private static final int HYPERLOGLOG_HEADER_BYTES = 16;

    private final Destination target;
    private final int database;

    public KeyWriter(Destination target, int database) {
        this.target = target;
        this.database = database;
    }

    /**
     * Writes keys, and returns how many succeeded. A key that fails is deleted from the target and
     * reported. A key that expired while being read is deleted without a report.
     */
    public long write(List<KeyState> keys) {
        Map<byte[], Refusal> refused = target.progress.retry(() -> attempt(keys));
        List<byte[]> partial = new ArrayList<>();
        for (KeyState key : keys) {
            Refusal refusal = refused.get(key.name());
            if (target.progress.retry(key::hasExpired)) {
                partial.add(key.name());
            } else if (refusal != null) {
                report(Kind.NOT_COPIED, key, refusal.reason());
                partial.add(key.name());
            }
        }
        sendUnchecked(writes -> partial.forEach(name -> writes.add(Request.of("DEL", name))));
        return (long) keys.size() - partial.size();
    }

    /**
     * Rewrites only the metadata that some Redis versions replicate inexactly: expiry times,
     * consumer group positions, and consumers without pending entries. Errors are ignored, because
     * the caller compares the keys afterwards.
     */
    public void adjust(List<KeyState> keys) {
        sendUnchecked(writes -> {
            for (KeyState key : keys) {
                if (key.value() instanceof KeyState.Stream(StreamView stream)) {
                    copier(key, stream, writes).adjustGroups();
                }
                expire(key, writes);
            }
        });
    }

    /** Reports a loss if the key is a stream with {@code XADD IDMP} ids, which cannot be copied. */
    public void reportLoss(KeyState key) {
        if (key.value() instanceof KeyState.Stream(StreamView stream) && stream.hasProducers()) {
            report(
                    Kind.DEGRADED,
                    key,
                    "the ids by which XADD IDMP detects duplicates are not copied");
        }
    }

    private Map<byte[], Refusal> attempt(List<KeyState> keys) {
        Map<byte[], Refusal> refused = new TreeMap<>(Arrays::compareUnsigned);
        Writes writes = target.writes(refused::putIfAbsent);
        for (KeyState key : keys) {
            try {
                replace(key, writes);
            } catch (Refusal e) {
                refused.putIfAbsent(key.name(), e);
            }
        }
        writes.flush();
        return refused;
    }

    /**
     * Queues the writes that replace a key. The expiry time is set last: if the key expired midway,
     * the remaining writes would create it again.
     */
    private void replace(KeyState key, Writes writes) {
        if (key.value() instanceof Elements string
                && string.type() == ValueType.STRING
                && string.isOnePage()) {
            Request set = Request.of("SET", key.name());
            forEachPage(key, string, page -> set.add(page.items().toArray()));
            writes.add(key.deadline() == Clocks.NEVER ? set : set.add("PXAT", deadline(key)));
            return;
        }
        writes.add(Request.of("DEL", key.name()));
        switch (key.value()) {
            case null -> {}
            case Elements elements ->
                    forEachPage(key, elements, page -> append(key, elements.type(), page, writes));
            case KeyState.Stream(StreamView stream) -> copier(key, stream, writes).run();
            case KeyState.Document document ->
                    new DocumentWriter(
                                    key.name(),
                                    target.textOf(document),
                                    target.requestBytesMax,
                                    writes)
                            .run();
            case Unreadable(Refusal refusal) -> throw refusal;
        }
        reportLoss(key);
        expire(key, writes);
    }

    private void forEachPage(KeyState key, Elements elements, Consumer<Page> visitor) {
        Consumer<Page> checked =
                page -> {
                    if (!target.hasHyperLogLog && isHyperLogLog(elements.type(), page)) {
                        report(
                                Kind.DEGRADED,
                                key,
                                "it is a HyperLogLog; its bytes are copied, but the target has no PFCOUNT");
                    }
                    visitor.accept(page);
                };
        elements.pages().accept(checked);
    }

    private static boolean isHyperLogLog(ValueType type, Page page) {
        return type == ValueType.STRING
                && page.cursor().equals(ValueType.START)
                && type.extent(page.items()) >= HYPERLOGLOG_HEADER_BYTES
                && Arrays.mismatch(page.items().getFirst(), HYPERLOGLOG_MAGIC)
                        == HYPERLOGLOG_MAGIC.length;
    }

    private void append(KeyState key, ValueType type, Page page, Writes writes) {
        type.write(key.name(), page).forEach(writes::add);
        if (target.hasFieldDeadlines) {
            FieldDeadlines.write(key.name(), page, target.clocks, writes);
        } else if (page.hasDeadlines()) {
            report(Kind.DEGRADED, key, FieldDeadlines.LOSS);
        }
        target.progress.advance(0);
    }

    private void expire(KeyState key, Writes writes) {
        if (key.deadline() >= 0) {
            writes.add(Request.of("PEXPIREAT", key.name(), deadline(key)));
        }
    }

    private long deadline(KeyState key) {
        return target.clocks.translate(key.name(), key.deadline());
    }

    private StreamCopier copier(KeyState key, StreamView stream, Writes writes) {
        return new StreamCopier(stream, target.clocks, key.name(), writes);
    }

    private void sendUnchecked(Consumer<Writes> work) {
        target.progress.repeat(() -> {
            Writes writes = target.writes((_, _) -> {});
            work.accept(writes);
            writes.flush();
        });
    }

    private void report(Kind kind, KeyState key, String reason) {
        target.report.add(kind, Subject.key(database, key.origin()), reason);
    }
}
