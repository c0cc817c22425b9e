package dev.logkv.cli.migrate;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads the keys of one side in pipelines. */
final class KeyReader {

    /** The reply to {@code TYPE} for a missing key. */
    static final String NONE = "none";

    static final String STREAM = "stream";

    /** Values with fewer elements than this are read in batches. */
    private static final int HEAD_COUNT = 512;

    /** A key with the source's reply to {@code TYPE}. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record TypedKey(byte[] name, Reply type) {

        @Nullable ValueType valueType() {
            return type.refusal() == null ? ValueType.named(type.text()) : null;
        }
    }

    /**
     * What a batch has read of a key.
     *
     * @param value the whole value, or null if it has to be read by itself
     * @param deadline as {@code PEXPIRETIME} gives it
     */
    record Head(TypedKey key, ValueType.@Nullable Page value, Reply deadline) {}

    private final Deployment deployment;
    private final boolean hasExactDeadlines;

    KeyReader(Deployment deployment) {
        this.deployment = deployment;
        hasExactDeadlines = new Inventory(deployment).isAtLeast(7);
    }

    /** Returns false before Redis 7.0, where a deadline is computed from the time to live. */
    boolean hasExactDeadlines() {
        return hasExactDeadlines;
    }

    List<TypedKey> types(List<byte[]> names) {
        List<Reply> types =
                deployment.run(names.stream().map(name -> Request.of("TYPE", name)).toList(), null);
        return IntStream.range(0, names.size())
                .mapToObj(i -> new TypedKey(names.get(i), types.get(i)))
                .toList();
    }

    /**
     * Reads small values and all deadlines. The deadline comes last, so that it reveals a key that
     * has expired before its value was read.
     *
     * @param pager null to read no values
     */
    List<Head> heads(List<TypedKey> keys, @Nullable Pager pager) {
        List<Request> requests = new ArrayList<>();
        for (TypedKey key : keys) {
            ValueType type = key.valueType();
            if (type != null && pager != null) {
                requests.add(type.read(key.name(), ValueType.START, HEAD_COUNT));
            }
            requests.addAll(askDeadline(key.name()));
        }
        Iterator<Reply> replies = deployment.run(requests, pager).iterator();
        List<Head> heads = new ArrayList<>();
        for (TypedKey key : keys) {
            ValueType type = key.valueType();
            ValueType.Page value =
                    type != null && pager != null ? whole(type, replies.next()) : null;
            heads.add(new Head(key, value, readDeadline(replies)));
        }
        return heads;
    }

    /** An error is left to the reader of single values, which can ask for smaller pages. */
    private static ValueType.@Nullable Page whole(ValueType type, Reply reply) {
        if (reply.refusal() != null) {
            return null;
        }
        ValueType.Page page = type.page(reply, ValueType.START, HEAD_COUNT);
        return page.next() == null ? page : null;
    }

    /** Returns a key's deadline as {@code PEXPIRETIME} does. */
    long deadline(byte[] key) {
        return readDeadline(deployment.run(askDeadline(key), null).iterator()).number();
    }

    private List<Request> askDeadline(byte[] key) {
        return hasExactDeadlines
                ? List.of(Request.of("PEXPIRETIME", key))
                : List.of(Request.near(key, "TIME"), Request.of("PTTL", key));
    }

    private Reply readDeadline(Iterator<Reply> replies) {
        if (hasExactDeadlines) {
            return replies.next();
        }
        long now = replies.next().millis();
        Reply left = replies.next();
        return left.refusal() != null || left.number() < 0 ? left : new Reply(now + left.number());
    }

    /** Reads a page of a value. */
    ValueType.Page page(ValueType type, byte[] key, String cursor, int count, Pager pager) {
        return type.page(deployment.call(type.read(key, cursor, count), pager), cursor, count);
    }
}
