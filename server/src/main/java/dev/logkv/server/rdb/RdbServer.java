package dev.logkv.server.rdb;

import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The server that has written an RDB file, or that must be able to load one.
 *
 * @param version as in {@code 8.2.1}, or empty if the server is unknown
 */
public record RdbServer(boolean isValkey, String version) {
    public static final RdbServer UNKNOWN = new RdbServer(false, "");

    /** Returns the server that a file's property names, or null if it names none. */
    public static @Nullable RdbServer of(RdbFile.Property property) {
        return property.name().matches("(redis|valkey)-ver")
                        && property.value().matches("\\d{1,4}(\\.\\d{1,4}){2}")
                ? new RdbServer(property.name().startsWith("valkey"), property.value())
                : null;
    }

    public RdbFile.Property toProperty() {
        return new RdbFile.Property(isValkey ? "valkey-ver" : "redis-ver", version);
    }

    public boolean isKnown() {
        return !version.isEmpty();
    }

    /** Returns whether this is Redis 8 or later, which includes the modules for JSON and search. */
    public boolean isRedis8() {
        return !isValkey && isAtLeast(8, 0);
    }

    /** Returns the newest version of the format that both this server and the writer have. */
    public int formatVersion() {
        if (isValkey) {
            return isAtLeast(9, 0) ? Codes.VALKEY_9_0 : Codes.REDIS_7_0;
        }
        return isAtLeast(7, 4)
                ? Codes.REDIS_7_4
                : isAtLeast(7, 0) ? Codes.REDIS_7_0 : Codes.REDIS_5_0;
    }

    public boolean loadsStreamsAndLibraries() {
        return formatVersion() >= Codes.REDIS_7_0;
    }

    public boolean loadsFieldDeadlines() {
        return formatVersion() >= Codes.REDIS_7_4;
    }

    @Override
    public String toString() {
        return isKnown() ? (isValkey ? "Valkey " : "Redis ") + version : "Redis";
    }

    /** Returns whether a listpack entry of a boundary length has no extra byte in its trailer. */
    boolean hasShortTrailers() {
        return isValkey ? isAtLeast(9, 1) : isAtLeast(8, 8);
    }

    private boolean isAtLeast(int... other) {
        return isKnown()
                && Arrays.compare(
                                Stream.of(version.split("\\."))
                                        .mapToInt(Integer::parseInt)
                                        .toArray(),
                                other)
                        >= 0;
    }
}
