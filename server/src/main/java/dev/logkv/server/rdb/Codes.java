package dev.logkv.server.rdb;

/** The bytes that start a value or another record. Redis and Valkey define them: never renumber. */
final class Codes {
    static final int STRING = 0;
    static final int LIST = 1;
    static final int SET = 2;
    static final int ZSET_TEXT = 3;
    static final int HASH = 4;
    static final int ZSET = 5;
    static final int MODULE = 7;
    static final int LIST_ZIPLIST = 10;
    static final int SET_INTSET = 11;
    static final int ZSET_ZIPLIST = 12;
    static final int HASH_ZIPLIST = 13;
    static final int LIST_ZIPLISTS = 14;
    static final int STREAM = 15;
    static final int HASH_LISTPACK = 16;
    static final int ZSET_LISTPACK = 17;
    static final int LIST_LISTPACKS = 18;
    static final int STREAM_COUNTERS = 19;
    static final int SET_LISTPACK = 20;
    static final int STREAM_ACTIVE_TIMES = 21;

    /** From this type on, Redis and Valkey assign the numbers independently. */
    static final int VALKEY_HASH_DEADLINES = 22;

    static final int HASH_DEADLINES = 24;
    static final int HASH_LISTPACK_DEADLINES = 25;
    static final int STREAM_PRODUCERS = 26;
    static final int STREAM_RELEASED = 27;
    static final int ARRAY = 28;

    /** In Redis, a module's metadata of a key. In Valkey, an unfinished import of slots. */
    static final int METADATA_OR_IMPORT = 243;

    static final int SLOT_SIZES = 244;
    static final int LIBRARY = 245;
    static final int MODULE_STATE = 247;
    static final int IDLE_TIME = 248;
    static final int FREQUENCY = 249;
    static final int PROPERTY = 250;
    static final int DATABASE_SIZES = 251;
    static final int DEADLINE_MILLIS = 252;
    static final int DEADLINE_SECONDS = 253;
    static final int DATABASE = 254;
    static final int END = 255;

    // The tags of the fields that a module saves.
    static final int FIELDS_END = 0;
    static final int FIELD_SIGNED = 1;
    static final int FIELD_UNSIGNED = 2;
    static final int FIELD_FLOAT = 3;
    static final int FIELD_DOUBLE = 4;
    static final int FIELD_STRING = 5;

    // Versions of the format.
    static final int REDIS_5_0 = 9;
    static final int REDIS_7_0 = 10;
    static final int REDIS_7_4 = 12;
    static final int VALKEY_9_0 = 80;

    // The flags of a stream's entry.
    static final int ENTRY_DELETED = 1;
    static final int ENTRY_SHARES_FIELDS = 2;

    private Codes() {}
}
