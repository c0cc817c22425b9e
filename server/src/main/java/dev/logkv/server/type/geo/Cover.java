package dev.logkv.server.type.geo;

import static dev.logkv.server.type.geo.Geohash.LEVEL_MAX;
import static dev.logkv.server.type.geo.Point.LATITUDE_MAX;
import static dev.logkv.server.type.geo.Point.LONGITUDE_MAX;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Finds the score ranges that cover a search area. Each range is a cell of the {@link Geohash}
 * grid: the cell with the center, or a neighbor that the area's bounding box touches. The cells'
 * size and order follow Redis's, so that an unsorted result usually has the same order.
 */
final class Cover {
    /** A half-open range of scores. */
    record Scores(long from, long to) {}

    /**
     * The grid columns (or rows) of a bounding box's two edges and its center. Columns wrap around
     * at longitude 180.
     */
    private record Extent(long first, long center, long last) {
        boolean isAdjacent() {
            return first >= center - 1 && last <= center + 1;
        }

        boolean contains(long index) {
            return index >= first && index <= last;
        }
    }

    /** The (east, north) offsets of the center cell and its eight neighbors, in scan order. */
    private static final int[][] NEIGHBORS = {
        {0, 0}, {0, 1}, {0, -1}, {1, 0}, {-1, 0}, {1, 1}, {-1, 1}, {1, -1}, {-1, -1}
    };

    /**
     * The scores of points at exactly the maximum longitude or latitude. Their coordinate overflows
     * the grid's 26 bits, so no regular cell contains them.
     */
    private static final Scores BORDER = new Scores(1L << (2 * LEVEL_MAX), 4L << (2 * LEVEL_MAX));

    /** The margin around the bounding box that absorbs rounding errors: about a meter. */
    private static final double MARGIN_DEGREES = 1e-5;

    private static final double HALF_EQUATOR_METERS = 20037726.37;

    private Cover() {}

    /** Returns disjoint ranges, in the order in which to scan them. */
    static Set<Scores> of(Point center, Shape shape) {
        double east = shape.longitudeReach(center) + MARGIN_DEGREES;
        double north = shape.latitudeReach() + MARGIN_DEGREES;
        for (int level = finestLevel(center, shape); ; level--) {
            Extent columns = extent(center.longitude(), east, LONGITUDE_MAX, level);
            Extent rows = extent(center.latitude(), north, LATITUDE_MAX, level);
            if (level == 1 || (columns.isAdjacent() && rows.isAdjacent())) {
                return cells(columns, rows, level);
            }
        }
    }

    /**
     * Estimates the finest grid level whose cells are large enough for a shape. The level is
     * coarser near the poles, where cells are narrower.
     */
    private static int finestLevel(Point center, Shape shape) {
        double latitude = Math.abs(center.latitude());
        int coarser = (latitude > 66 ? 1 : 0) + (latitude > 80 ? 1 : 0);
        int level = Math.getExponent(HALF_EQUATOR_METERS / shape.radiusMeters());
        return Math.clamp((long) level - coarser, 1, LEVEL_MAX);
    }

    private static Extent extent(double center, double reach, double limit, int level) {
        return new Extent(
                Geohash.index(center - reach, limit, level),
                Math.min(Geohash.index(center, limit, level), (1L << level) - 1),
                Geohash.index(center + reach, limit, level));
    }

    private static Set<Scores> cells(Extent columns, Extent rows, int level) {
        long side = 1L << level;
        int shift = 2 * (LEVEL_MAX - level);
        var cells = new LinkedHashSet<Scores>();
        for (int[] step : NEIGHBORS) {
            long column = columns.center() + step[0];
            long row = rows.center() + step[1];
            if (columns.contains(column) && rows.contains(row) && row >= 0 && row < side) {
                long cell = Geohash.interleave(Math.floorMod(column, side), row);
                cells.add(new Scores(cell << shift, (cell + 1) << shift));
            }
        }
        if (columns.first() < 0 || columns.last() >= side || rows.last() >= side) {
            cells.add(BORDER);
        }
        return cells;
    }
}
