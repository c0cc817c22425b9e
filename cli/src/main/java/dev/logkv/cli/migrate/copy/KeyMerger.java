package dev.logkv.cli.migrate.copy;

import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.Topology;
import dev.logkv.cli.migrate.read.KeyState;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.cli.migrate.report.Report.Kind;
import dev.logkv.cli.migrate.report.Subject;
import dev.logkv.cli.migrate.verify.KeyVerifier;
import dev.logkv.cli.migrate.write.Destination;
import dev.logkv.cli.migrate.write.KeyWriter;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Copies keys into a database that is in use. Each is written and verified under a temporary name,
 * and then renamed. So applications never see a part of a value, a failed copy changes nothing, and
 * the server decides atomically whether the key exists.
 */
final class KeyMerger {
    static final String PREFIX = "logkv-migrate:";

    /**
     * Maps each hash slot to a hash tag in that slot. Temporary names include the tag, because a
     * cluster renames keys only within a slot.
     */
    private static final Map<Integer, Integer> TAGS = new HashMap<>();

    static {
        for (int tag = 0; TAGS.size() < Topology.SLOTS; tag++) {
            byte[] digits = Integer.toString(tag).getBytes(StandardCharsets.US_ASCII);
            TAGS.putIfAbsent(Topology.hashSlot(digits), tag);
        }
    }

    private final Destination target;
    private final int database;
    private final Match match;

    KeyMerger(Destination target, int database, Match match) {
        this.target = target;
        this.database = database;
        this.match = match;
    }

    /** Copies or compares keys, counts them in the report, and returns how many it was given. */
    long merge(List<KeyState> keys) {
        if (match.onlyCompares()) {
            target.report.verifiedKeys += KeyVerifier.verify(target, database, keys).size();
            return keys.size();
        }
        List<KeyState> wanted = match.overwrites() ? keys : absentAmong(keys);
        target.report.keptKeys += keys.size() - wanted.size();
        List<KeyState> staged = wanted.stream().map(KeyMerger::withTemporaryName).toList();
        try {
            new KeyWriter(target, database).write(staged);
            rename(KeyVerifier.verify(target, database, staged));
        } finally {
            send(staged, key -> Request.of("DEL", key.name()));
        }
        return keys.size();
    }

    /**
     * Returns the keys that the target lacks. This is only an optimization: {@code RENAMENX}
     * protects a key that another client creates later.
     */
    private List<KeyState> absentAmong(List<KeyState> keys) {
        List<Reply> counts = send(keys, key -> Request.of("EXISTS", key.name()));
        return IntStream.range(0, keys.size())
                .filter(i -> counts.get(i).refusal() != null || counts.get(i).number() == 0)
                .mapToObj(keys::get)
                .toList();
    }

    private static KeyState withTemporaryName(KeyState key) {
        String name = PREFIX + "{" + TAGS.get(Topology.hashSlot(key.name())) + "}";
        return key.named((name + UUID.randomUUID()).getBytes(StandardCharsets.US_ASCII));
    }

    private void rename(List<KeyState> keys) {
        String command = match.overwrites() ? "RENAME" : "RENAMENX";
        List<Reply> replies = send(keys, key -> Request.of(command, key.name(), key.origin()));
        for (int i = 0; i < keys.size(); i++) {
            KeyState key = keys.get(i).named(keys.get(i).origin());
            Refusal refusal = replies.get(i).refusal();
            if (refusal == null && replies.get(i).text().equals("0")) {
                target.report.keptKeys++;
            } else if (refusal == null || KeyVerifier.differences(target, List.of(key)).isEmpty()) {
                // A failed rename counts as success if the target matches the source. The temporary
                // key may have expired, or an earlier attempt whose reply was lost may have renamed
                // it.
                target.report.copiedKeys++;
                target.report.verifiedKeys++;
            } else {
                target.report.add(
                        Kind.NOT_COPIED, Subject.key(database, key.name()), refusal.reason());
            }
        }
    }

    private List<Reply> send(List<KeyState> keys, Function<KeyState, Request> request) {
        List<Request> requests = keys.stream().map(request).toList();
        return target.progress.retry(() -> target.deployment.run(requests, null));
    }
}
