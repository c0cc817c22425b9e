package dev.logkv.server.type.stream;

import org.jspecify.annotations.Nullable;

/** The options that say how a deletion treats an entry that consumer groups still refer to. */
enum ReferencePolicy {
    /** The entry is deleted, and stays pending. */
    KEEPREF,
    /** The entry is deleted, and stops being pending. */
    DELREF,
    /** The entry is kept until every group has read and acknowledged it. */
    ACKED;

    static final String SYNTAX = "[KEEPREF | DELREF | ACKED]";

    /** Returns the policy that a keyword names, or null. */
    static @Nullable ReferencePolicy named(String keyword) {
        return switch (keyword) {
            case "KEEPREF" -> KEEPREF;
            case "DELREF" -> DELREF;
            case "ACKED" -> ACKED;
            default -> null;
        };
    }
}
