package dev.logkv.testkit.model;

import dev.logkv.Range;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * A key range whose bounds are indexes into {@link RandomKeys}.
 *
 * @param form which bounds the range has
 * @param low the index of the lower bound, or of the key that supplies the prefix
 * @param high the index of the upper bound
 * @param prefixBytes the maximum length of the prefix
 * @param limit the maximum number of entries, or {@link Long#MAX_VALUE}
 * @param paddingBytes the number of zero bytes appended to both bounds
 */
record RangeShape(
        Form form,
        int low,
        int high,
        int prefixBytes,
        boolean reversed,
        long limit,
        int paddingBytes) {

    RangeShape(Form form, int low, int high, int prefixBytes, boolean reversed, long limit) {
        this(form, low, high, prefixBytes, reversed, limit, 0);
    }

    enum Form {
        ALL,
        PREFIX,
        BETWEEN,
        FROM,
        TO
    }

    static RangeShape draw(SplittableRandom random) {
        Form[] forms = Form.values();
        return new RangeShape(
                forms[random.nextInt(forms.length)],
                RandomKeys.draw(random),
                RandomKeys.draw(random),
                random.nextInt(20),
                random.nextBoolean(),
                random.nextInt(3) == 0 ? random.nextInt(6) : Long.MAX_VALUE);
    }

    /**
     * Draws a range to delete, with no limit. Most are narrow, so that some keys survive, and many
     * are empty.
     */
    static RangeShape drawToDelete(SplittableRandom random) {
        RangeShape any = draw(random).limitedTo(Long.MAX_VALUE);
        int dice = random.nextInt(10);
        Form form = dice < 1 ? any.form : dice < 6 ? Form.PREFIX : Form.BETWEEN;
        return new RangeShape(
                form, any.low, any.high, any.prefixBytes, any.reversed, Long.MAX_VALUE);
    }

    RangeShape limitedTo(long entries) {
        return new RangeShape(form, low, high, prefixBytes, reversed, entries, paddingBytes);
    }

    RangeShape paddedBy(int bytes) {
        return new RangeShape(form, low, high, prefixBytes, reversed, limit, bytes);
    }

    /** Returns whether the range is empty, computed independently of {@link Range}. */
    boolean isEmpty(RandomKeys keys) {
        return switch (form) {
            case ALL, PREFIX, FROM -> false;
            case BETWEEN -> Arrays.compareUnsigned(bound(low, keys), bound(high, keys)) >= 0;
            case TO -> bound(high, keys).length == 0;
        };
    }

    Range toRange(RandomKeys keys) {
        Range range =
                switch (form) {
                    case ALL -> Range.all();
                    case PREFIX -> Range.prefix(prefix(keys));
                    case BETWEEN -> Range.of(bound(low, keys), bound(high, keys));
                    case FROM -> Range.from(bound(low, keys));
                    case TO -> Range.to(bound(high, keys));
                };
        Range directed = reversed ? range.reversed() : range;
        return limit == Long.MAX_VALUE ? directed : directed.limit(limit);
    }

    /** Returns whether the range contains a key, computed independently of {@link Range}. */
    boolean contains(byte[] key, RandomKeys keys) {
        return switch (form) {
            case ALL -> true;
            case PREFIX -> {
                byte[] prefix = prefix(keys);
                yield key.length >= prefix.length
                        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
            }
            case BETWEEN ->
                    Arrays.compareUnsigned(key, bound(low, keys)) >= 0
                            && Arrays.compareUnsigned(key, bound(high, keys)) < 0;
            case FROM -> Arrays.compareUnsigned(key, bound(low, keys)) >= 0;
            case TO -> Arrays.compareUnsigned(key, bound(high, keys)) < 0;
        };
    }

    private byte[] bound(int index, RandomKeys keys) {
        byte[] key = keys.at(index);
        return paddingBytes == 0 ? key : Arrays.copyOf(key, key.length + paddingBytes);
    }

    private byte[] prefix(RandomKeys keys) {
        byte[] key = keys.at(low);
        return Arrays.copyOf(key, Math.min(key.length, prefixBytes));
    }
}
