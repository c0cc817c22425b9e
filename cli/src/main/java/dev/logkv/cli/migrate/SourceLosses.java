package dev.logkv.cli.migrate;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Detects that a server may have lost keys. The verification cannot: if a key disappears before it
 * is copied, both sides agree. LogKV loses no keys in a restart.
 */
final class SourceLosses {

    private final Inventory source;
    private final Set<String> runs;
    private final long evictions;

    /** Records the state before the copy. */
    SourceLosses(Inventory source) {
        this.source = source;
        runs = runs();
        evictions = evictions();
    }

    /** Returns why keys may be missing by now, if they may. */
    Optional<String> since() {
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
