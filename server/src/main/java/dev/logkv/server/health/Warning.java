package dev.logkv.server.health;

import java.util.Locale;

/** A problem of a cluster. Programs use its kind; the text is for the operator. */
public record Warning(Kind kind, String text) {
    /** The warning's category. Never rename: labels appear in CLUSTER STATUS and in metrics. */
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

        /** Returns whether this problem can keep a replica or a leader from moving. */
        public boolean isObstacle() {
            return this != BEHIND && this != REPLICAS && this != ZONE && this != BACKUP;
        }
    }
}
