package dev.logkv.server.type.geo;

import static dev.logkv.server.type.geo.Point.EARTH_RADIUS_METERS;

/** An area around the center of a search. */
sealed interface Shape {
    /** Returns a point's distance from the center in meters, or NaN if it is outside. */
    double distanceWithin(Point center, Point point);

    /** Returns roughly how far the area reaches from its center. */
    double radiusMeters();

    /** Returns by how many degrees a latitude in the area can differ from the center's. */
    double latitudeReach();

    /** Like {@link #latitudeReach}, for longitudes. It is at most 180. */
    double longitudeReach(Point center);

    record Circle(double radiusMeters) implements Shape {
        @Override
        public double distanceWithin(Point center, Point point) {
            double meters = center.metersTo(point);
            return meters <= radiusMeters ? meters : Double.NaN;
        }

        @Override
        public double latitudeReach() {
            return degrees(radiusMeters);
        }

        @Override
        public double longitudeReach(Point center) {
            boolean containsPole = Math.abs(center.latitude()) + latitudeReach() >= 90;
            return containsPole ? 180 : widened(latitudeReach(), center.latitude());
        }
    }

    /**
     * A box around the center. A point's east-west distance is measured at that point's own
     * latitude.
     */
    record Box(double widthMeters, double heightMeters) implements Shape {
        @Override
        public double distanceWithin(Point center, Point point) {
            var corner = new Point(center.longitude(), point.latitude());
            return corner.metersTo(center) <= heightMeters / 2
                            && point.metersTo(corner) <= widthMeters / 2
                    ? center.metersTo(point)
                    : Double.NaN;
        }

        @Override
        public double radiusMeters() {
            return Math.hypot(widthMeters, heightMeters) / 2;
        }

        @Override
        public double latitudeReach() {
            return degrees(heightMeters / 2);
        }

        @Override
        public double longitudeReach(Point center) {
            double nearestToPole =
                    Math.min(Math.abs(center.latitude()) + latitudeReach(), Point.LATITUDE_MAX);
            return 2 * widened(degrees(widthMeters / 2) / 2, nearestToPole);
        }
    }

    /** Converts a distance to degrees of a great circle, capped at 180. */
    private static double degrees(double meters) {
        return Math.min(Math.toDegrees(meters / EARTH_RADIUS_METERS), 180);
    }

    /**
     * Returns how many degrees of longitude a circle extends east of its center, given the circle's
     * angular radius and the center's latitude.
     */
    private static double widened(double arcDegrees, double latitude) {
        double sine = Math.sin(Math.toRadians(arcDegrees)) / Math.cos(Math.toRadians(latitude));
        return Math.toDegrees(Math.asin(Math.min(sine, 1)));
    }
}
