package dev.logkv.cli.migrate;

import dev.logkv.cli.migrate.Report.Kind;
import dev.logkv.server.rdb.RdbElements;
import dev.logkv.server.rdb.RdbStream;
import dev.logkv.server.rdb.RdbValue;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Gives keys of the target's selected database their {@link KeyState}. Every method can be repeated
 * from its start, and does so after an outage.
 */
final class StateWriter {
    private final Destination target;
    private final int database;

    StateWriter(Destination target, int database) {
        this.target = target;
        this.database = database;
    }

    /** Replaces keys, and returns how many. The others are reported and deleted. */
    long write(List<KeyState> keys) {
        Map<byte[], Refusal> refused = new TreeMap<>(Arrays::compareUnsigned);
        target.progress.repeat(
                () -> {
                    refused.clear();
                    Writes writes = target.writes(refused::putIfAbsent);
                    for (KeyState key : keys) {
                        if (key.value() instanceof RdbValue.Foreign(String type)) {
                            refused.put(
                                    key.name(),
                                    new Refusal("the type " + type + " is not supported"));
                        } else {
                            write(key, writes);
                        }
                    }
                    writes.flush();
                });
        refused.forEach((name, refusal) -> target.giveUp(database, name, refusal));
        return (long) keys.size() - refused.size();
    }

    /**
     * Sets only what some versions replicate inexactly: deadlines, the positions of consumer
     * groups, and consumers without entries. The caller compares the keys afterwards.
     */
    void adjust(List<KeyState> keys) {
        target.progress.repeat(
                () -> {
                    Writes writes = target.writes((_, _) -> {});
                    for (KeyState key : keys) {
                        if (key.value() instanceof RdbStream stream) {
                            copier(key, stream, writes).adjustGroups();
                        }
                        expire(key, writes);
                    }
                    writes.flush();
                });
    }

    /** Reports the part of a key that no target takes, if it has one. */
    void reportLoss(KeyState key) {
        if (key.value() instanceof RdbStream stream && stream.hasProducers()) {
            target.report.add(
                    Kind.DEGRADED,
                    Subject.key(database, key.name()),
                    "the ids by which XADD IDMP detects duplicates are not copied");
        }
    }

    /** The deadline is set last, because writes after the key's expiry would create it again. */
    private void write(KeyState key, Writes writes) {
        byte[] name = key.name();
        if (key.value() instanceof RdbElements string
                && KeyState.type(string) == ValueType.STRING
                && KeyState.isOnePage(string)) {
            Request set = Request.of("SET", name);
            string.forEach(whole -> set.add(whole.member()));
            writes.add(key.deadline() == Clocks.NEVER ? set : set.add("PXAT", deadline(key)));
            return;
        }
        writes.add(Request.of("DEL", name));
        if (key.value() instanceof RdbElements elements) {
            KeyState.forEachPage(
                    elements,
                    page -> target.write(database, name, KeyState.type(elements), page, writes));
        } else if (key.value() instanceof RdbStream stream) {
            copier(key, stream, writes).run();
            reportLoss(key);
        }
        expire(key, writes);
    }

    private void expire(KeyState key, Writes writes) {
        if (key.deadline() >= 0) {
            writes.add(Request.of("PEXPIREAT", key.name(), deadline(key)));
        }
    }

    private long deadline(KeyState key) {
        return target.clocks.translate(key.name(), key.deadline());
    }

    private StreamCopier copier(KeyState key, RdbStream stream, Writes writes) {
        return new StreamCopier(
                new SavedStream(stream, target.progress), target.clocks, key.name(), writes);
    }
}
