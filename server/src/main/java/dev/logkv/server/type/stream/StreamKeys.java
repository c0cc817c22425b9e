package dev.logkv.server.type.stream;

import dev.logkv.server.storage.Bytes;

/** The key prefixes of a stream's elements. On disk: never renumber. */
final class StreamKeys {
    static final byte[] ENTRY = {0};
    static final byte[] NODE = {1};
    static final byte[] GROUP = {2};
    private static final byte[] IN_GROUP = {3};

    // The kinds of elements in a group. Those from PENDING on are deleted as one range.
    static final byte GROUP_NAME = 0;
    static final byte CONSUMER_NUMBER = 1;
    static final byte CONSUMER_NAME = 2;
    static final byte CONSUMER_STATE = 3;
    static final byte PENDING = 4;
    static final byte OWNED = 5;
    static final byte DELETED_CONSUMER = 6;

    private StreamKeys() {}

    /** Returns the prefix of all elements in a group. */
    static byte[] in(long group) {
        return Bytes.concat(IN_GROUP, Bytes.ofLong(group));
    }

    static byte[] in(long group, byte kind) {
        return Bytes.concat(in(group), new byte[] {kind});
    }

    static byte[] in(long group, byte kind, long consumer) {
        return Bytes.concat(in(group, kind), Bytes.ofLong(consumer));
    }
}
