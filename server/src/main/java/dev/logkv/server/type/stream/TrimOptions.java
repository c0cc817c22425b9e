package dev.logkv.server.type.stream;

import dev.logkv.server.command.Call;
import dev.logkv.server.resp.CommandException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options that {@code XADD} and {@code XTRIM} share.
 *
 * @param trim null if the stream is not trimmed
 * @param policy how the trim treats entries that consumer groups refer to
 * @param creates false for {@code NOMKSTREAM}
 * @param id the argument after the options of {@code XADD}
 * @param end the index of the first argument that is not an option
 */
record TrimOptions(
        @Nullable StreamTrim trim, ReferencePolicy policy, boolean creates, NewId id, int end) {
    static final String SYNTAX = "<MAXLEN | MINID> [= | ~] threshold [LIMIT count]";

    private static final long NO_LIMIT_GIVEN = -1;

    /** Parses the arguments after the key. For {@code XADD}, parsing stops at the id. */
    static TrimOptions parse(Call call, boolean adds, StreamNodeLimits limits) {
        StreamTrim trim = null;
        long limit = NO_LIMIT_GIVEN;
        ReferencePolicy policy = null;
        boolean creates = true;
        NewId id = NewId.ANY;
        int i = 2;
        for (; i < call.count(); i++) {
            String option = call.keyword(i);
            int following = call.count() - 1 - i;
            if (following > 0 && (option.equals("MAXLEN") || option.equals("MINID"))) {
                if (trim != null) {
                    throw syntax("MAXLEN and MINID options at the same time are not compatible");
                }
                boolean isApproximate =
                        following > 1 && StreamArguments.is(call.argument(i + 1), '~');
                i +=
                        isApproximate
                                        || (following > 1
                                                && StreamArguments.is(call.argument(i + 1), '='))
                                ? 2
                                : 1;
                trim =
                        option.equals("MAXLEN")
                                ? new StreamTrim(
                                        count(call, i, option), StreamId.MIN, isApproximate)
                                : new StreamTrim(
                                        Long.MAX_VALUE,
                                        StreamArguments.id(call.argument(i)),
                                        isApproximate);
            } else if (following > 0 && option.equals("LIMIT")) {
                limit = count(call, ++i, option);
            } else if (policy == null && ReferencePolicy.named(option) != null) {
                policy = ReferencePolicy.named(option);
            } else if (adds && option.equals("NOMKSTREAM")) {
                creates = false;
            } else if (adds) {
                id = NewId.parse(call.argument(i));
                break;
            } else {
                throw CommandException.syntax();
            }
        }
        return new TrimOptions(
                limited(trim, limit, adds, limits),
                Objects.requireNonNullElse(policy, ReferencePolicy.KEEPREF),
                creates,
                id,
                i);
    }

    private static @Nullable StreamTrim limited(
            @Nullable StreamTrim trim, long limit, boolean adds, StreamNodeLimits limits) {
        if (trim == null && limit > 0) {
            throw syntax("LIMIT cannot be used without specifying a trimming strategy");
        }
        if (trim == null && !adds) {
            throw syntax("XTRIM must be called with a trimming strategy");
        }
        if (limit != NO_LIMIT_GIVEN && (trim == null || !trim.isApproximate())) {
            throw syntax("LIMIT cannot be used without the special ~ option");
        }
        if (trim == null) {
            return null;
        }
        long entries = limit == NO_LIMIT_GIVEN && trim.isApproximate() ? limits.trimLimit() : limit;
        return entries > 0 ? trim.limitedTo(entries) : trim;
    }

    private static long count(Call call, int index, String option) {
        long count = call.integer(index);
        if (count < 0) {
            throw new CommandException("ERR The " + option + " argument must be >= 0.");
        }
        return count;
    }

    private static CommandException syntax(String reason) {
        return new CommandException("ERR syntax error, " + reason);
    }
}
