package dev.logkv.server.search.index;

import dev.logkv.server.type.geo.Point;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The type of a {@link Field}, with the settings that only this type has. */
public sealed interface Kind permits Kind.Tag, Kind.Numeric, Kind.Geo, Kind.Text, VectorSpace {

    /** Returns the keyword of a type. */
    static String nameOf(Class<? extends Kind> type) {
        return type == VectorSpace.class ? "VECTOR" : type.getSimpleName().toUpperCase(Locale.ROOT);
    }

    /**
     * Exact values.
     *
     * @param separator the byte between tags, or an empty string
     */
    record Tag(String separator) implements Kind {}

    record Numeric() implements Kind {}

    /** Points on the Earth, which are indexed like numbers, by their geohash. */
    record Geo() implements Kind {
        /**
         * Parses a longitude and a latitude with a comma or a space between them, or returns null.
         */
        public static @Nullable Point parse(String text) {
            String[] parts = text.strip().split("[, ]", 2);
            double longitude = Arguments.parseNumber(parts[0]);
            double latitude =
                    parts.length < 2 ? Double.NaN : Arguments.parseNumber(parts[1].strip());
            return Double.isNaN(longitude) || Double.isNaN(latitude)
                    ? null
                    : new Point(longitude, latitude);
        }
    }

    /** Words. */
    record Text(double weight) implements Kind {
        /** Returns how many times each word counts for a score. Redis rounds the weight down. */
        public int frequency() {
            return Math.max(1, (int) weight);
        }

        /** Like {@link #frequency}, for a word that matches only by its stem. */
        public int stemFrequency() {
            return Math.max(1, (int) (weight / 5));
        }
    }
}
