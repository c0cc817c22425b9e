package dev.logkv.cli.migrate.follow;

import dev.logkv.cli.cluster.Pace;
import dev.logkv.cli.migrate.connect.Clocks;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.ValueType;
import dev.logkv.cli.migrate.read.KeyState;
import dev.logkv.cli.migrate.read.KeyState.Elements;
import dev.logkv.cli.migrate.read.StreamView;
import dev.logkv.cli.migrate.verify.KeyVerifier;
import dev.logkv.cli.migrate.write.Destination;
import dev.logkv.cli.migrate.write.KeyWriter;
import java.lang.foreign.Arena;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares changed keys on both sides while the source is in use, and recopies any that differ. */
final class Reconciler {
    /** The element count from which a collection is too slow to compare fully in every pass. */
    private static final long LARGE_COUNT = 20_000;

    private final Destination target;
    private final ChangedKeys changed;
    private final SourceProbe probe;
    private final Replayer replayer;
    private final Runnable checkTarget;
    private final Runnable copyDefinitions;
    private long recopiedCount;
    private long lengthCheckedCount;

    Reconciler(
            Destination target,
            ChangedKeys changed,
            SourceProbe probe,
            Replayer replayer,
            Runnable checkTarget,
            Runnable copyDefinitions) {
        this.checkTarget = checkTarget;
        this.target = target;
        this.changed = changed;
        this.probe = probe;
        this.replayer = replayer;
        this.copyDefinitions = copyDefinitions;
    }

    /** Applies all that the source has written so far. */
    void catchUp() {
        replayer.advanceTo(target.progress.retry(probe::offset));
    }

    /** Catches up, verifies the keys that have changed until then, and returns how long it took. */
    Duration pass() {
        long startNanos = Pace.REAL.nanos();
        lengthCheckedCount = 0;
        catchUp();
        if (replayer.takeDefinitionChange()) {
            copyDefinitions.run();
        }
        changed.drain(batch ->
                batch.stream()
                        .distinct()
                        .collect(Collectors.groupingBy(KeyName::database))
                        .values()
                        .forEach(this::verify));
        checkTarget.run();
        return Duration.ofNanos(Pace.REAL.nanos() - startNanos);
    }

    /** Returns how often a key was copied again. */
    long recopiedCount() {
        return recopiedCount;
    }

    /** Returns how many keys the last pass has compared only by length and deadline. */
    long lengthCheckedCount() {
        return lengthCheckedCount;
    }

    private void verify(List<KeyName> keys) {
        int database = keys.getFirst().database();
        if (!target.select(database)) {
            return;
        }
        for (List<KeyName> part : target.progress.retry(() -> probe.split(keys))) {
            List<KeyName> suspects = new ArrayList<>();
            try (Arena arena = Arena.ofConfined()) {
                SourceProbe.Sample sample =
                        target.progress.retry(() -> probe.read(part, changed, arena));
                replayer.advanceTo(sample.offset());
                target.select(database);
                reconcile(database, sample.keys());
                sample.lengths()
                        .forEach((key, length) -> {
                            var name = new KeyName(database, key.name());
                            if (target.progress.retry(
                                    () -> hasOutline(name, key.deadline(), length))) {
                                lengthCheckedCount++;
                            } else {
                                suspects.add(name);
                            }
                        });
            }
            if (!suspects.isEmpty()) {
                suspects.forEach(changed::distrust);
                verify(suspects);
            }
        }
    }

    private void reconcile(int database, List<KeyState> keys) {
        var writer = new KeyWriter(target, database);
        List<KeyState> differing = differing(keys);
        if (!differing.isEmpty()) {
            writer.adjust(differing);
            differing = differing(differing);
            for (KeyState key : differing) {
                // A key with a deadline may have expired on the target first.
                if (key.deadline() < 0 || target.reader.deadline(key.name()) != Clocks.ABSENT) {
                    replayer.jsonEffects().blame(new KeyName(database, key.name()));
                }
            }
            recopiedCount += writer.write(differing);
        }
        Set<KeyState> left = new HashSet<>(differing);
        KeyVerifier.verify(target, database, differing).forEach(left::remove);
        for (KeyState key : keys) {
            writer.reportLoss(key);
            replayer.jsonEffects().forget(new KeyName(database, key.name()));
            Request length = lengthIfLarge(key);
            if (length != null && !left.contains(key)) {
                changed.trust(new KeyName(database, key.name()), length);
            }
        }
    }

    private List<KeyState> differing(List<KeyState> keys) {
        return List.copyOf(KeyVerifier.differences(target, keys).keySet());
    }

    private boolean hasOutline(KeyName name, long deadline, Reply length) {
        Request ask = changed.trustedLength(name);
        return ask != null
                && length.refusal() == null
                && length.number() >= LARGE_COUNT
                && length.equals(target.deployment.call(ask))
                && target.clocks.matches(
                        name.name(), deadline, target.reader.deadline(name.name()), true);
    }

    /**
     * Returns the command that reads a large collection's length, or null if the key must always be
     * compared in full. Keys with consumer groups or expiring fields always are, because they can
     * differ even if every replayed command succeeded.
     */
    private static @Nullable Request lengthIfLarge(KeyState key) {
        if (key.value() instanceof KeyState.Stream(StreamView stream)
                && stream.groups().isEmpty()
                && Long.parseLong(stream.counters().getOrDefault(StreamView.LENGTH, "0"))
                        >= LARGE_COUNT) {
            return Request.of("XLEN", key.name());
        }
        return key.value() instanceof Elements elements
                        && elements.length().getAsLong() >= LARGE_COUNT
                        && !elements.mayExpire()
                        && elements.type() != ValueType.STRING
                ? elements.type().length(key.name())
                : null;
    }
}
