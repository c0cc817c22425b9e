package dev.logkv.server.type.zset;

import dev.logkv.server.command.Call;
import dev.logkv.server.resp.ReplyBuffer;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Writes a sorted set's members as an array reply, with or without their scores.
 *
 * @param nested whether each member and its score are an array of their own
 */
record ScoredReply(ReplyBuffer reply, boolean withScores, boolean nested) {

    /** Returns the usual form, which is nested in RESP3 and flat in RESP2. */
    static ScoredReply of(Call call, boolean withScores) {
        return new ScoredReply(call.reply(), withScores, withScores && call.reply().isResp3());
    }

    /**
     * Writes the array.
     *
     * @param source a function that passes each member to a visitor, and returns their number
     * @return the number of members
     */
    long write(ToLongFunction<Consumer<Scored>> source) {
        long start = reply.mark();
        long count = source.applyAsLong(this::writeElement);
        reply.insert(start, () -> reply.array(withScores && !nested ? 2 * count : count));
        return count;
    }

    void writeElement(Scored entry) {
        if (nested) {
            reply.array(2);
        }
        reply.bulk(entry.member());
        if (withScores) {
            reply.real(entry.score());
        }
    }
}
