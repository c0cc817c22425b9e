package dev.logkv.testkit.model;

import dev.logkv.LogKV;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * A seeded set of keys that stress ordering and hashing: a few hot keys, shared prefixes both
 * shorter and longer than a machine word, keys of only 0x00 and 0xff, the empty key, and keys of
 * maximum length.
 */
public final class RandomKeys {

    /** The number of keys, except in a {@linkplain #sorted sorted} set. */
    public static final int COUNT = 200;

    private static final int EMPTY = 0;
    private static final int HOT_END = 12;
    private static final int LONG_END = HOT_END + 4;
    private static final int EDGE_END = LONG_END + 60;

    private final byte[][] keys;

    public RandomKeys(long seed) {
        keys = new byte[COUNT][];
        SplittableRandom random = new SplittableRandom(seed);
        byte[] prefix = new byte[random.nextInt(4, 24)];
        random.nextBytes(prefix);
        for (int i = 0; i < COUNT; i++) {
            keys[i] = key(i, prefix, random);
        }
    }

    private RandomKeys(byte[][] keys) {
        this.keys = keys;
    }

    /**
     * Returns distinct keys in ascending order. They form a few groups with a common prefix, from
     * none to hundreds of bytes long. Many are prefixes of others, or end in 0x00 or 0xff.
     */
    public static RandomKeys sorted(long seed, int count) {
        SplittableRandom random = new SplittableRandom(seed);
        int[] prefixBytes = {0, 3, 8, random.nextInt(9, 40), random.nextInt(4) == 0 ? 500 : 17};
        byte[] alphabet = {0x00, 0x00, 0x01, 0x7f, (byte) 0x80, (byte) 0xff, (byte) 0xff};
        NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
        for (int group = 0; group < prefixBytes.length; group++) {
            byte[] prefix = new byte[prefixBytes[group]];
            random.nextBytes(prefix);
            while (keys.size() < count * (group + 1) / prefixBytes.length) {
                int suffixBytes = random.nextInt(random.nextInt(4) == 0 ? 12 : 5);
                byte[] key = Arrays.copyOf(prefix, prefix.length + suffixBytes);
                for (int i = prefix.length; i < key.length; i++) {
                    key[i] = alphabet[random.nextInt(alphabet.length)];
                }
                keys.add(key);
            }
        }
        return new RandomKeys(keys.toArray(byte[][]::new));
    }

    private static byte[] key(int index, byte[] prefix, SplittableRandom random) {
        if (index == EMPTY) {
            return new byte[0];
        } else if (index < HOT_END) {
            return new byte[] {'k', (byte) index};
        } else if (index < LONG_END) {
            return longest(index, random);
        } else if (index < EDGE_END) {
            return edge(random);
        }
        return prefixed(prefix, random);
    }

    /**
     * Returns a key of about the maximum length. These differ only in their last byte or length.
     */
    private static byte[] longest(int index, SplittableRandom random) {
        byte[] key = new byte[LogKV.KEY_BYTES_MAX - index % 2];
        Arrays.fill(key, (byte) 'x');
        key[key.length - 1] = (byte) random.nextInt();
        return key;
    }

    private static byte[] edge(SplittableRandom random) {
        byte[] key = new byte[random.nextInt(1, 18)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) (random.nextBoolean() ? 0x00 : 0xff);
        }
        if (random.nextInt(3) == 0) {
            Arrays.fill(key, (byte) (random.nextBoolean() ? 0x00 : 0xff));
        }
        return key;
    }

    private static byte[] prefixed(byte[] prefix, SplittableRandom random) {
        int common = random.nextInt(4) == 0 ? random.nextInt(prefix.length) : prefix.length;
        byte[] key = Arrays.copyOf(prefix, common + random.nextInt(4));
        for (int i = common; i < key.length; i++) {
            key[i] = (byte) random.nextInt(-2, 2); // where signed and unsigned order differ
        }
        return key;
    }

    /** Draws a key index, favoring the hot keys and rarely choosing the longest. */
    public static int draw(SplittableRandom random) {
        int dice = random.nextInt(1_000);
        if (dice < 350) {
            return random.nextInt(1, HOT_END);
        } else if (dice < 352) {
            return random.nextInt(HOT_END, LONG_END);
        } else if (dice < 550) {
            return random.nextInt(LONG_END, EDGE_END);
        } else if (dice < 580) {
            return EMPTY;
        }
        return random.nextInt(EDGE_END, COUNT);
    }

    /** Returns a key, which must not be modified. */
    public byte[] at(int index) {
        return keys[index];
    }

    /** Returns a description of a key for failure messages. */
    public String describe(int index) {
        byte[] key = keys[index];
        return key.length > 32
                ? String.format(Locale.ROOT, "key %d (%,d bytes)", index, key.length)
                : "key %s %s".formatted(index, HexFormat.of().formatHex(key));
    }
}
