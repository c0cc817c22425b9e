package dev.logkv.server.type;

import dev.logkv.server.command.Call;
import dev.logkv.server.resp.CommandException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The four ways to give an expiry time, named after the options of {@code SET}. */
public enum TimeForm {
    EX(1000, false),
    PX(1, false),
    EXAT(1000, true),
    PXAT(1, true);

    public static final String SYNTAX =
            "EX seconds | PX milliseconds | EXAT unix-time-seconds | PXAT unix-time-milliseconds";

    private final int unitMillis;
    private final boolean absolute;

    TimeForm(int unitMillis, boolean absolute) {
        this.unitMillis = unitMillis;
        this.absolute = absolute;
    }

    /** Returns the form that a keyword names, or null. */
    public static @Nullable TimeForm named(String keyword) {
        return Stream.of(values())
                .filter(form -> form.name().equals(keyword))
                .findFirst()
                .orElse(null);
    }

    /** Parses a positive time into a deadline in epoch milliseconds. */
    public long positiveDeadline(Call call, int index) {
        if (call.integer(index) <= 0) {
            throw invalid(call);
        }
        return deadline(call, index);
    }

    /** Parses a time into a deadline in epoch milliseconds, which may be negative. */
    public long deadline(Call call, int index) {
        try {
            return Math.addExact(
                    Math.multiplyExact(call.integer(index), unitMillis), absolute ? 0 : call.now());
        } catch (ArithmeticException e) {
            throw invalid(call);
        }
    }

    /** Converts a deadline that has not passed into this form, rounded to the nearest unit. */
    public long express(long deadline, long now) {
        return Long.divideUnsigned(
                (absolute ? deadline : deadline - now) + unitMillis / 2, unitMillis);
    }

    /** Like {@link #express}, but rounded up, as Redis does for the fields of a hash. */
    public long expressRoundedUp(long deadline, long now) {
        return Math.ceilDiv(absolute ? deadline : deadline - now, unitMillis);
    }

    /** Returns the error for a time that is out of range. */
    public static CommandException invalid(Call call) {
        return new CommandException(
                "ERR invalid expire time in '" + call.command().name() + "' command");
    }
}
