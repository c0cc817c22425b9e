package dev.logkv.server.type.geo;

import static dev.logkv.server.type.geo.Point.LATITUDE_MAX;
import static dev.logkv.server.type.geo.Point.LONGITUDE_MAX;

/**
 * Converts between points and scores. The grid of <i>level</i> n has 2^n columns and rows, and a
 * score interleaves the bits of a point's column and row at the finest level. A cell of any level
 * is thus a range of scores.
 */
final class Geohash {
    /** The finest grid level, at which scores are encoded. On disk: never change. */
    static final int LEVEL_MAX = 26;

    private static final long ROW_BITS = 0x5555555555555555L;
    private static final String ALPHABET = "0123456789bcdefghjkmnpqrstuvwxyz";
    private static final int CHARACTER_BITS = 5;

    private Geohash() {}

    static double score(Point point) {
        return (double) encode(point, LATITUDE_MAX);
    }

    /**
     * Returns the center of a score's cell. Any score is accepted, since {@code ZADD} may set it.
     */
    static Point point(double score) {
        long bits = (long) score;
        return new Point(
                center(Long.compress(bits, ~ROW_BITS), LONGITUDE_MAX),
                center(Long.compress(bits, ROW_BITS), LATITUDE_MAX));
    }

    /**
     * Returns the standard geohash, whose grid reaches the poles. Its 11th character is always 0.
     */
    static String text(Point point) {
        long bits = encode(point, 90);
        var text = new StringBuilder();
        for (int shift = 2 * LEVEL_MAX - CHARACTER_BITS; shift >= 0; shift -= CHARACTER_BITS) {
            text.append(ALPHABET.charAt((int) (bits >>> shift) & (ALPHABET.length() - 1)));
        }
        return text.append('0').toString();
    }

    /**
     * Returns the column or row of a coordinate. The result is outside the grid if {@code degrees}
     * is {@code limit} or more.
     */
    static long index(double degrees, double limit, int level) {
        return (long) Math.floor(Math.scalb((degrees + limit) / (2 * limit), level));
    }

    static long interleave(long column, long row) {
        return Long.expand(column, ~ROW_BITS) | Long.expand(row, ROW_BITS);
    }

    private static long encode(Point point, double latitudeMax) {
        return interleave(
                index(point.longitude(), LONGITUDE_MAX, LEVEL_MAX),
                index(point.latitude(), latitudeMax, LEVEL_MAX));
    }

    private static double center(long index, double limit) {
        return Math.min((edge(index, limit) + edge(index + 1, limit)) / 2, limit);
    }

    private static double edge(long index, double limit) {
        return Math.scalb((double) index, -LEVEL_MAX) * (2 * limit) - limit;
    }
}
