package dev.logkv.server.command;

/** What a command needs on a key or a bucket, or what a pattern grants. */
public enum Permission {
    /** The command uses only metadata, such as the size, so that any matching pattern will do. */
    ANY,
    READ,
    WRITE,
    READ_WRITE;

    /** Says which permission a request needs on each of its keys. */
    @FunctionalInterface
    public interface ByKey {
        /** Returns the permission for the key with an index in {@link KeyPositions#keysOf}. */
        Permission of(byte[][] request, int index);
    }

    public boolean includes(Permission other) {
        return other == ANY || this == other || this == READ_WRITE;
    }

    public Permission plus(Permission other) {
        return includes(other) ? this : other.includes(this) ? other : READ_WRITE;
    }
}
