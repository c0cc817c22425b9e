package dev.logkv.build;

import dev.logkv.engine.serving.BackupReplica;
import dev.logkv.engine.serving.Leader;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.OptionalInt;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A shard's leader that is always up to date, and always makes the shard's backup. */
public record LeadingReplica(Leader identity, InstantSource clock) implements BackupReplica {
    @Override
    public UUID node() {
        return new UUID(1, identity.term());
    }

    @Override
    public Duration staleness() {
        return Duration.ZERO;
    }

    @Override
    public Instant completeUntil() {
        return clock.instant();
    }

    @Override
    public boolean replaces(@Nullable UUID writer) {
        return true;
    }

    @Override
    public OptionalInt parent() {
        return OptionalInt.empty();
    }
}
