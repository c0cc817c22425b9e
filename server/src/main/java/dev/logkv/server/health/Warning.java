package dev.logkv.server.health;

import java.util.Locale;

/** A problem of a cluster. Programs use its kind; the text is for the operator. */
public record Warning(Kind kind, String text) {
    /** The labels are part of {@code CLUSTER STATUS} and of the meters: never rename. */
    public enum Kind {
        LEADER,
        UNREACHABLE,
        STOPPING,
        LINK,
        DISK,
        FULL,
        SPACE,
        CLOCK,
        BEHIND,
        REPLICAS,
        ZONE,
        BACKUP;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Returns whether it can keep a replica or a leader from moving. */
        public boolean isObstacle() {
            return this != BEHIND && this != REPLICAS && this != ZONE && this != BACKUP;
        }
    }
}
