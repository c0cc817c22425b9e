package dev.logkv.server.keyspace;

/** The hash slots of Redis Cluster: CRC-16/XMODEM of a key's name or of its hash tag. */
public final class Slots {

    /** Stands for the slot of a request that was not routed by a key. */
    public static final int NONE = -1;

    static final int BITS = 14;

    private static final int POLYNOMIAL = 0x1021;
    private static final char[] TABLE = new char[256];

    static {
        for (int i = 0; i < TABLE.length; i++) {
            int crc = i << Byte.SIZE;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                crc = (crc << 1) ^ ((crc & 0x8000) == 0 ? 0 : POLYNOMIAL);
            }
            TABLE[i] = (char) crc;
        }
    }

    private Slots() {}

    /** Returns the slot of a name. Its hash tag is the non-empty text in its first braces. */
    public static int of(byte[] name) {
        int open = indexOf(name, '{', 0);
        int close = indexOf(name, '}', open + 1);
        boolean tagged = close < name.length && close > open + 1;
        int crc = 0;
        for (int i = tagged ? open + 1 : 0; i < (tagged ? close : name.length); i++) {
            crc = (crc << Byte.SIZE) ^ TABLE[((crc >>> Byte.SIZE) ^ name[i]) & 0xff];
        }
        return crc & ((1 << BITS) - 1);
    }

    /** Returns whether all names that start with a prefix have the prefix's slot. */
    public static boolean hasTag(byte[] prefix) {
        int open = indexOf(prefix, '{', 0);
        int close = indexOf(prefix, '}', open + 1);
        return close < prefix.length && close > open + 1;
    }

    private static int indexOf(byte[] name, char wanted, int from) {
        int i = from;
        while (i < name.length && name[i] != wanted) {
            i++;
        }
        return i;
    }
}
