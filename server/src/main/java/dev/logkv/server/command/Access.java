package dev.logkv.server.command;

/**
 * Describes which arguments of a command are checked against the user's ACL patterns.
 *
 * @param resource what the arguments name, and thus which patterns apply
 * @param positions which arguments they are
 * @param permissions the permission that a request needs on each
 */
public record Access(Resource resource, KeyPositions positions, Permission.ByKey permissions) {

    /** A kind of thing that a command works on. */
    public enum Resource {
        NONE,
        KEYS,
        BUCKETS,
        CHANNELS,
        /** Patterns of channels, which a rule grants only if it has the same pattern. */
        CHANNEL_PATTERNS
    }

    static final Access NONE =
            new Access(Resource.NONE, KeyPositions.NONE, (_, _) -> Permission.ANY);
}
