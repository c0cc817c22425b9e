package dev.logkv.server.type.geo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that a search misses no point, also across the date line and the poles. */
class CoverTest {
    private final Random random = new Random(5);

    @Test
    void cover_ofTheSmallestShapeWithAPoint_hasItsScoreOnce() {
        for (int i = 0; i < 20_000; i++) {
            Point center = near(new Point(0, 0), 200);
            double score =
                    Geohash.score(near(center, Math.scalb(400.0, -random.nextInt(i % 26 + 1))));
            Point point = Geohash.point(score);
            var corner = new Point(center.longitude(), point.latitude());
            Shape shape =
                    random.nextBoolean()
                            ? new Shape.Circle(center.metersTo(point))
                            : new Shape.Box(
                                    2 * point.metersTo(corner), 2 * corner.metersTo(center));

            long ranges =
                    Cover.of(center, shape).stream()
                            .filter(scores -> score >= scores.from() && score < scores.to())
                            .count();

            assertThat(shape.distanceWithin(center, point)).isNotNaN();
            assertThat(ranges).as("%s in %s around %s", point, shape, center).isOne();
        }
    }

    private Point near(Point point, double degrees) {
        double longitude = point.longitude() + random.nextDouble(-degrees, degrees);
        double latitude = point.latitude() + random.nextDouble(-degrees, degrees) / 2;
        return new Point(
                random.nextBoolean()
                        ? Math.IEEEremainder(longitude, 360)
                        : Math.clamp(longitude, -180, 180),
                Math.clamp(latitude, -Point.LATITUDE_MAX, Point.LATITUDE_MAX));
    }
}
