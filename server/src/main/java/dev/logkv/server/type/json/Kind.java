package dev.logkv.server.type.json;

/** The type of a JSON value. */
enum Kind {
    OBJECT,
    ARRAY,
    STRING,
    NUMBER,
    BOOLEAN,
    NULL;

    /** Returns the type of the value that begins with a byte. */
    static Kind of(byte first) {
        return switch (first) {
            case '{' -> OBJECT;
            case '[' -> ARRAY;
            case '"' -> STRING;
            case 't', 'f' -> BOOLEAN;
            case 'n' -> NULL;
            default -> NUMBER;
        };
    }

    boolean isContainer() {
        return this == OBJECT || this == ARRAY;
    }
}
