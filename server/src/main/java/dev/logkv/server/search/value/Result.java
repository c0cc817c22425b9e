package dev.logkv.server.search.value;

import dev.logkv.server.resp.ReplyBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One document or group in a reply.
 *
 * @param key null in an aggregation
 * @param score NaN if it is not returned
 * @param hasPayload whether a payload is returned, which is always nil
 * @param values null if only the key is returned
 */
public record Result(
        @Nullable String key,
        double score,
        boolean hasPayload,
        @Nullable Map<String, Value> values) {
    /**
     * Writes a reply in the shape of its protocol.
     *
     * @param parts how many elements each result has in RESP2
     */
    public static <T> void writeAll(
            ReplyBuffer reply, long total, List<T> page, int parts, Consumer<T> writer) {
        if (!reply.isResp3()) {
            reply.array(1 + (long) page.size() * parts);
            reply.integer(total);
            page.forEach(writer);
            return;
        }
        reply.map(5);
        reply.status("attributes");
        reply.array(0);
        reply.status("format");
        reply.status("STRING");
        reply.status("results");
        reply.array(page.size());
        page.forEach(writer);
        reply.status("total_results");
        reply.integer(total);
        reply.status("warning");
        reply.array(0);
    }

    public void writeTo(ReplyBuffer reply) {
        if (reply.isResp3()) {
            reply.map(
                    1L
                            + (key == null ? 0 : 1)
                            + (Double.isNaN(score) ? 0 : 1)
                            + (hasPayload ? 1 : 0)
                            + (values == null ? 0 : 1));
        }
        if (key != null) {
            label(reply, "id");
            reply.bulk(key);
        }
        if (!Double.isNaN(score)) {
            label(reply, "score");
            reply.real(score);
        }
        if (hasPayload) {
            label(reply, "payload");
            reply.nil();
        }
        if (values != null) {
            label(reply, "extra_attributes");
            reply.map(values.size());
            values.forEach((name, value) -> {
                reply.bulk(name);
                value.writeTo(reply);
            });
        }
        if (reply.isResp3()) {
            reply.status("values");
            reply.array(0);
        }
    }

    private static void label(ReplyBuffer reply, String name) {
        if (reply.isResp3()) {
            reply.status(name);
        }
    }
}
