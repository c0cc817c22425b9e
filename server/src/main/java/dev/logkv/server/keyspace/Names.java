package dev.logkv.server.keyspace;

import dev.logkv.server.storage.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * Fits key names, fields and members of any length into the store's keys. A long name is shortened
 * to a prefix and its SHA-256 digest, and the full name must then be stored elsewhere.
 */
public final class Names {

    /**
     * The length of a shortened name; every other stored name is shorter. On disk: never change.
     */
    public static final int SHORTENED_BYTES = 512;

    /** Shortened names sort like the full ones unless they share this many leading bytes. */
    public static final int PREFIX_BYTES = SHORTENED_BYTES - 32;

    private Names() {}

    /** Returns whether a name of this length, full or stored, is shortened in keys. */
    public static boolean isLong(int length) {
        return length >= SHORTENED_BYTES;
    }

    /** Returns the form of a name that is part of a key. */
    public static byte[] stored(byte[] name) {
        return isLong(name.length)
                ? Bytes.concat(Arrays.copyOf(name, PREFIX_BYTES), sha256(name))
                : name;
    }

    public static byte[] sha256(byte[] input) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(input);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
