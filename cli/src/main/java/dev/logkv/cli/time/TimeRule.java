package dev.logkv.cli.time;

import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/**
 * How an import reads times.
 *
 * @param format the user's format with its century and zones, or null to accept ISO 8601 and counts
 *     since 1970
 * @param zone the zone of times that have none, or null to refuse them
 */
public record TimeRule(@Nullable TimeFormat format, @Nullable ZoneId zone) {}
