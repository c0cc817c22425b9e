package dev.logkv.server.type.geo;

import dev.logkv.server.resp.CommandException;
import java.util.List;

/** A circle on the Earth, for a search among the {@linkplain Point#score scores} of points. */
public final class Area {
    /** Inclusive bounds of scores. */
    public record Cell(double low, double high) {}

    private final Point center;
    private final Shape shape;

    /** Creates an area, or fails if the radius or the unit is not valid. */
    public Area(Point center, double radius, String unit) {
        if (radius <= 0) {
            throw new CommandException("ERR Invalid GeoFilter radius; it must be positive");
        }
        this.center = center;
        shape = new Shape.Circle(Unit.named(unit).toMeters(radius));
    }

    /** Returns disjoint cells that cover the area. */
    public List<Cell> cells() {
        return Cover.of(center, shape).stream()
                .map(scores -> new Cell((double) scores.from(), (double) (scores.to() - 1)))
                .toList();
    }

    public boolean contains(double score) {
        return !Double.isNaN(shape.distanceWithin(center, Geohash.point(score)));
    }
}
