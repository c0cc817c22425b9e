package dev.logkv.server.type.geo;

import dev.logkv.server.command.Call;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import java.math.BigDecimal;
import java.math.RoundingMode;

/** A place on a spherical Earth, in degrees. */
public record Point(double longitude, double latitude) {
    static final double LONGITUDE_MAX = 180;

    /** The limit of the Web Mercator projection. On disk: never change. */
    static final double LATITUDE_MAX = 85.05112878;

    /** The Earth's radius as Redis defines it, so that distances match. */
    static final double EARTH_RADIUS_METERS = 6372797.560856;

    private static final int REPLY_DECIMALS = 17;
    private static final int ERROR_DECIMALS = 6;

    /** Returns a point, or fails if it is outside the grid. */
    public static Point of(double longitude, double latitude) {
        if (Math.abs(longitude) > LONGITUDE_MAX || Math.abs(latitude) > LATITUDE_MAX) {
            throw new CommandException(
                    "ERR invalid longitude,latitude pair "
                            + quote(longitude)
                            + ","
                            + quote(latitude));
        }
        return new Point(longitude, latitude);
    }

    /** Parses a longitude and the latitude that follows it. */
    static Point parse(Call call, int index) {
        return of(call.real(index), call.real(index + 1));
    }

    /** Returns the point's geohash as a number. */
    public double score() {
        return Geohash.score(this);
    }

    /** Returns the great-circle distance, by the haversine formula. */
    public double metersTo(Point other) {
        double from = Math.toRadians(latitude);
        double to = Math.toRadians(other.latitude);
        if (longitude == other.longitude) {
            return EARTH_RADIUS_METERS * Math.abs(to - from);
        }
        double north = Math.sin((to - from) / 2);
        double east = Math.sin((Math.toRadians(other.longitude) - Math.toRadians(longitude)) / 2);
        double haversine = north * north + Math.cos(from) * Math.cos(to) * east * east;
        return 2 * EARTH_RADIUS_METERS * Math.asin(Math.sqrt(Math.min(haversine, 1)));
    }

    void writeTo(ReplyBuffer reply) {
        reply.array(2);
        reply.real(round(longitude, REPLY_DECIMALS).stripTrailingZeros().toPlainString());
        reply.real(round(latitude, REPLY_DECIMALS).stripTrailingZeros().toPlainString());
    }

    private static String quote(double degrees) {
        String sign = Math.copySign(1, degrees) < 0 ? "-" : "";
        return sign
                + (Double.isInfinite(degrees)
                        ? "inf"
                        : round(Math.abs(degrees), ERROR_DECIMALS).toPlainString());
    }

    private static BigDecimal round(double degrees, int decimals) {
        return new BigDecimal(degrees).setScale(decimals, RoundingMode.HALF_EVEN);
    }
}
