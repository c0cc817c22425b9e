package dev.logkv.cli.migrate.verify;

import dev.logkv.cli.migrate.connect.Inventory;
import dev.logkv.cli.migrate.report.Report;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Detects whether the source may have lost keys through a restart, failover or eviction.
 * Verification misses such losses, because a key that disappears before it is copied is absent on
 * both sides. Restarts of a LogKV source are ignored, since they lose no keys.
 */
public final class SourceLosses {

    private final Inventory source;
    private final Set<String> runs;
    private final long evictions;

    /** Records the state before the copy. */
    public SourceLosses(Inventory source) {
        this.source = source;
        runs = runs();
        evictions = evictions();
    }

    /** Describes the keys that may have been lost since the copy began, if any. */
    public Optional<String> since() {
        if (!runs().equals(runs)) {
            return Optional.of("any keys that it has lost in a restart or failover meanwhile");
        }
        long evicted = evictions() - evictions;
        return evicted > 0
                ? Optional.of(
                        Report.count(evicted, "key", "keys") + " that it has evicted meanwhile")
                : Optional.empty();
    }

    private Set<String> runs() {
        return Set.copyOf(source.isLogKV() ? List.of() : source.values("server", "run_id"));
    }

    private long evictions() {
        return source.values("stats", "evicted_keys").stream().mapToLong(Long::parseLong).sum();
    }
}
