package dev.logkv.server.rdb;

/** Chooses the decoder of a value, and skips the values that have none. */
final class ValueReader {
    private static final String MODULE_ALPHABET =
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    static final long MODULE_VERSION_MASK = 0x3ff;

    private ValueReader() {}

    /**
     * Throws if a type code is unknown. Such a value cannot be skipped, because its length is
     * unknown too.
     */
    static void checkType(int code, int version) {
        boolean isKnown =
                version >= Codes.VALKEY_9_0
                        ? code <= Codes.VALKEY_HASH_DEADLINES
                        : (code <= Codes.ARRAY && code != Codes.VALKEY_HASH_DEADLINES);
        if (!isKnown) {
            throw unknown(code);
        }
    }

    static RdbException unknown(int code) {
        return RdbException.unsupported("the record type " + code + " is not supported");
    }

    /** Validates and reads the next value. Its type code must have passed {@link #checkType}. */
    static RdbValue read(RdbInput input, int code) {
        return switch (code) {
            case Codes.STREAM,
                    Codes.STREAM_COUNTERS,
                    Codes.STREAM_ACTIVE_TIMES,
                    Codes.STREAM_PRODUCERS,
                    Codes.STREAM_RELEASED ->
                    new RdbStream(input, code);
            case Codes.MODULE -> {
                long id = input.length();
                RdbInput fields = input.fork();
                skipModuleFields(input);
                yield (id & ~MODULE_VERSION_MASK) == RdbDocument.MODULE_ID
                        ? new RdbDocument(fields, (int) (id & MODULE_VERSION_MASK))
                        : new RdbValue.Foreign(moduleType(id));
            }
            case Codes.ARRAY -> {
                skipArray(input);
                yield new RdbValue.Foreign("array");
            }
            default -> new RdbElements(input, code);
        };
    }

    /**
     * Returns the type name in a module's 64-bit type id. The id consists of nine six-bit
     * characters and a ten-bit version.
     */
    static String moduleType(long id) {
        var name = new StringBuilder();
        for (int shift = Long.SIZE - 6; shift >= 10; shift -= 6) {
            name.append(MODULE_ALPHABET.charAt((int) (id >>> shift) & 0x3f));
        }
        return name.toString();
    }

    /** Skips tagged fields, and returns whether any is a string. */
    static boolean skipModuleFields(RdbInput input) {
        boolean hasStrings = false;
        for (int tag = input.next(); tag != Codes.FIELDS_END; tag = input.next()) {
            switch (tag) {
                case Codes.FIELD_SIGNED, Codes.FIELD_UNSIGNED -> input.length();
                case Codes.FIELD_FLOAT -> input.skip(Float.BYTES);
                case Codes.FIELD_DOUBLE -> input.skip(Double.BYTES);
                case Codes.FIELD_STRING -> {
                    skipString(input);
                    hasStrings = true;
                }
                default -> throw new RdbException("a module's data is malformed");
            }
        }
        return hasStrings;
    }

    private static void skipArray(RdbInput input) {
        long count = input.count();
        input.skipLengths(input.length() == 0 ? 0 : 1); // the position of insertions
        for (long i = 0; i < count; i++) {
            input.length(); // the index
            switch (input.next()) {
                case 0, 3 -> skipString(input);
                case 1, 2 -> input.skip(Long.BYTES);
                default -> throw new RdbException("an array is malformed");
            }
        }
    }

    static void skipString(RdbInput input) {
        input.string(RdbElements.PART_BYTES, _ -> {});
    }
}
