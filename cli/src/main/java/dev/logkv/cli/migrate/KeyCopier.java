package dev.logkv.cli.migrate;

import dev.logkv.cli.migrate.KeyReader.Head;
import dev.logkv.cli.migrate.KeyReader.TypedKey;
import dev.logkv.cli.migrate.Report.Kind;
import dev.logkv.cli.migrate.ValueType.Page;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Copies the keys of one database. The writes for a key begin by replacing or deleting it, and are
 * only ever repeated from there. So neither a duplicate in a scan nor a retry adds an element
 * twice.
 */
final class KeyCopier {

    private static final byte[] HYPERLOGLOG_MAGIC = {'H', 'Y', 'L', 'L'};
    private static final int HYPERLOGLOG_HEADER_BYTES = 16;

    private final Job job;
    private final int database;
    private final KeyReader reader;
    private final boolean targetHasHyperLogLog;

    KeyCopier(Job job, int database) {
        this.job = job;
        this.database = database;
        reader =
                new KeyReader(
                        job.source(), new Inventory(job.source()).mayHaveExpiringFields(database));
        var target = new Inventory(job.target());
        targetHasHyperLogLog =
                !target.isLogKV() || !target.optional("COMMAND", "INFO", "PFCOUNT").isEmpty();
    }

    /** Returns the number of keys that were copied. */
    long run() {
        var scan = new KeyScan(job.source(), job.progress());
        var pager = new Pager();
        return scan.run(
                names -> {
                    List<TypedKey> keys = job.progress().retry(() -> reader.types(names));
                    return scan.inParts(keys, pager, reader::heads, this::copy);
                });
    }

    private long copy(List<Head> heads) {
        List<Head> small = new ArrayList<>();
        long copied = 0;
        for (Head head : heads) {
            try {
                if (head.deadline().number() == Clocks.ABSENT) {
                    continue;
                }
                if (head.value() != null) {
                    small.add(head);
                } else if (job.progress().retry(() -> copyLarge(head.key()))) {
                    copied++;
                }
            } catch (Refusal e) {
                giveUp(head.key().name(), e);
            }
        }
        Map<byte[], Refusal> refused = job.progress().retry(() -> copySmall(small));
        refused.forEach(this::giveUp);
        return copied + small.size() - refused.size();
    }

    private Map<byte[], Refusal> copySmall(List<Head> heads) {
        Map<byte[], Refusal> refused = new TreeMap<>(Arrays::compareUnsigned);
        Writes writes = job.writes(refused::putIfAbsent);
        for (Head head : heads) {
            byte[] name = head.key().name();
            ValueType type = Objects.requireNonNull(head.key().valueType());
            Page value = Objects.requireNonNull(head.value());
            long deadline = job.clocks().translate(name, head.deadline().number());
            reportLosses(name, type, value);
            if (type == ValueType.STRING) {
                Request set = Request.of("SET", name, value.items().getFirst());
                writes.add(deadline == Clocks.NEVER ? set : set.add("PXAT", deadline));
            } else {
                writes.add(Request.of("DEL", name));
                job.destination().write(database, name, type, value, writes);
                expire(name, deadline, writes);
            }
        }
        writes.flush();
        return refused;
    }

    /**
     * Copies a key in pages, and returns false if it has expired. The deadline is set last, because
     * writes after the key's expiry would create it again without one.
     */
    private boolean copyLarge(TypedKey key) {
        byte[] name = key.name();
        ValueType type = key.valueType();
        String typeName = key.type().text();
        Writes writes = job.writes();
        writes.add(Request.of("DEL", name));
        try {
            if (type != null) {
                copyPages(name, type, writes);
            } else if (typeName.equals(KeyReader.STREAM)) {
                new StreamCopier(
                                new StreamReader(job.source(), name, job.progress()),
                                job.clocks(),
                                name,
                                writes)
                        .run();
            } else {
                throw new Refusal("the type " + typeName + " is not supported");
            }
        } catch (Refusal e) {
            if (reader.deadline(name) != Clocks.ABSENT) {
                throw e;
            }
            writes = job.writes();
        }
        long deadline = job.clocks().translate(name, reader.deadline(name));
        expire(name, deadline, writes);
        writes.flush();
        return deadline != Clocks.ABSENT;
    }

    private void copyPages(byte[] name, ValueType type, Writes writes) {
        reader.forEachPage(
                type,
                name,
                page -> {
                    reportLosses(name, type, page);
                    job.destination().write(database, name, type, page, writes);
                });
    }

    private static void expire(byte[] name, long deadline, Writes writes) {
        if (deadline == Clocks.ABSENT) {
            writes.add(Request.of("DEL", name));
        } else if (deadline != Clocks.NEVER) {
            writes.add(Request.of("PEXPIREAT", name, deadline));
        }
    }

    private void giveUp(byte[] name, Refusal refusal) {
        job.destination().giveUp(database, name, refusal);
    }

    private void reportLosses(byte[] name, ValueType type, Page page) {

        if (type == ValueType.STRING && !targetHasHyperLogLog && isHyperLogLog(page)) {
            String loss =
                    "it is a HyperLogLog; its bytes are copied, but the target has no PFCOUNT";

            job.report().add(Kind.DEGRADED, Subject.key(database, name), loss);
        }
    }

    private static boolean isHyperLogLog(Page page) {
        byte[] bytes = page.items().getFirst();
        return page.cursor().equals(ValueType.START)
                && bytes.length >= HYPERLOGLOG_HEADER_BYTES
                && Arrays.mismatch(bytes, HYPERLOGLOG_MAGIC) == HYPERLOGLOG_MAGIC.length;
    }
}
