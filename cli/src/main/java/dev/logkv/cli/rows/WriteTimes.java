package dev.logkv.cli.rows;

import dev.logkv.Entry;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.record.BadRecordException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles the write times that RocksDB's {@code TtlDB} appends to values: seconds since 1970 in
 * four bytes, little-endian. If the user gives a TTL, the write times are removed and turned into
 * expiry times. Otherwise values stay unchanged, with a warning if they all seem to end in a write
 * time. Not thread-safe.
 */
final class WriteTimes {

    /** The oldest write time that RocksDB accepts. */
    private static final int SECONDS_MIN = 1_368_146_402;

    /** How far in the future a write time may be, in case the writer's clock was fast. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofDays(1);

    private final @Nullable Duration ttl;
    private final Instant now = Instant.now();
    private boolean hasValues;
    private boolean allEndInTime = true;
    private boolean anyEndsInBinary;
    private long expired;
    private @Nullable String firstJoined;

    /**
     * Creates the handler for one dump.
     *
     * @param ttl the database's TTL: zero if entries never expire, or null to leave values
     *     unchanged
     */
    WriteTimes(@Nullable Duration ttl) {
        this.ttl = ttl;
    }

    /**
     * Returns the entry with its write time turned into an expiry, or unchanged if no TTL is given.
     *
     * @throws BadRecordException if a TTL is given, and the value does not end in a write time
     */
    Entry take(byte[] key, byte[] value, LineInput lines) throws BadRecordException {
        int end = value.length - Integer.BYTES;
        int time = end < 0 ? 0 : timeAt(value, end);
        hasValues = true;
        allEndInTime &= time >= SECONDS_MIN;
        for (int i = end; allEndInTime && i < value.length; i++) {
            anyEndsInBinary |= value[i] < ' ';
        }
        if (ttl == null) {
            return new Entry(key, value, null);
        }
        Instant written = Instant.ofEpochSecond(time);
        if (!allEndInTime || written.isAfter(now.plus(CLOCK_SKEW_MAX))) {
            throw BadRecordException.finalAt(
                    lines.place(),
                    "the value does not end in a write time; --ldb-ttl is for a TtlDB that was"
                            + " dumped without ldb's --ttl");
        }
        if (firstJoined == null && hasEarlierTime(value, end, time)) {
            firstJoined = lines.place();
        }
        Instant expiry = ttl.isZero() ? null : written.plus(ttl);
        expired += expiry != null && !expiry.isAfter(now) ? 1 : 0;
        return new Entry(key, Arrays.copyOf(value, end), expiry);
    }

    /**
     * Returns whether the value contains another write time followed by a colon. That suggests
     * unmerged operands: ldb cannot load the merge operator of a TtlDB, and joins the operands with
     * colons instead.
     */
    private static boolean hasEarlierTime(byte[] value, int end, int time) {
        for (int i = Integer.BYTES; i < end; i++) {
            int earlier = value[i] == ':' ? timeAt(value, i - Integer.BYTES) : 0;
            if (earlier >= SECONDS_MIN && earlier <= time) {
                return true;
            }
        }
        return false;
    }

    private static int timeAt(byte[] value, int offset) {
        return ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN).getInt(offset);
    }

    List<String> warnings() {
        var warnings = new ArrayList<String>();
        if (ttl == null && allEndInTime && anyEndsInBinary) {
            warnings.add(
                    "every value ends in four bytes that may be a write time; if the database is a"
                            + " TtlDB, import it with --ldb-ttl, which removes them");
        }
        if (ttl != null && hasValues && allEndInTime && !anyEndsInBinary) {
            warnings.add(
                    "all removed write times look like text; --ldb-ttl is only for a TtlDB that was"
                            + " dumped without ldb's --ttl");
        }
        if (firstJoined != null) {
            warnings.add(
                    "values may be merge operands that ldb has joined with ':', first in "
                            + firstJoined
                            + "; if the program uses merge, call compactRange in it and dump again");
        }
        if (expired > 0) {
            warnings.add(
                    "entries that have already expired, and cannot be read: %s; --ldb-ttl none keeps them"
                            .formatted(Humanize.count(expired)));
        }
        return warnings;
    }
}
