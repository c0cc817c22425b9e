package dev.logkv.cli.migrate.verify;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * Compares the key names of two servers in 2 MiB of memory, in any order. A hash assigns each name
 * to a group. The source's names add a second hash to their group's sum, and the target's subtract
 * it. A sum of zero means that both sides have the same names in that group.
 */
public final class NameSums {
    private final long[] sums = new long[1 << 18];
    private final MessageDigest digest;

    public NameSums() {
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JDK has SHA-256", e);
        }
    }

    /** Counts a name, with the sign 1 for the source and -1 for the target. */
    public void add(byte[] name, int sign) {
        ByteBuffer hash = ByteBuffer.wrap(digest.digest(name));
        sums[group(hash)] += sign * hash.getLong(Long.BYTES);
    }

    public boolean hasDifferences() {
        return Arrays.stream(sums).anyMatch(sum -> sum != 0);
    }

    /** Returns whether a name's group differs, so that one side may lack the name. */
    public boolean mayDiffer(byte[] name) {
        return sums[group(ByteBuffer.wrap(digest.digest(name)))] != 0;
    }

    private int group(ByteBuffer hash) {
        return Math.floorMod(hash.getInt(0), sums.length);
    }
}
