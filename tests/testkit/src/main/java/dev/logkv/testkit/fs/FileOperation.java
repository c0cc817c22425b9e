package dev.logkv.testkit.fs;

/** The kinds of file system call, for counting and fault injection. */
public enum FileOperation {
    CREATE,
    OPEN,
    RENAME,
    DELETE,
    SYNC,
    LIST,
    EXTEND,
    ALLOCATE,
    WRITE,
    READ,
    FSYNC,
    MAP;

    /**
     * Returns whether the call changes what a crash can leave, and so is preceded by a crash point.
     */
    boolean isMutating() {
        return switch (this) {
            case CREATE, RENAME, DELETE, SYNC, EXTEND, ALLOCATE, WRITE, FSYNC -> true;
            case OPEN, LIST, READ, MAP -> false;
        };
    }
}
