package dev.logkv.cli.migrate;

import dev.logkv.cli.migrate.ValueType.Page;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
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
    record Head(TypedKey key, @Nullable Page value, Reply deadline) {}

    private final Deployment deployment;
    private final boolean hasExactDeadlines;
    private final boolean readsFieldDeadlines;

    KeyReader(Deployment deployment, boolean readsFieldDeadlines) {
        this.readsFieldDeadlines = readsFieldDeadlines;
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
            Page value = type != null && pager != null ? whole(type, replies.next()) : null;
            heads.add(new Head(key, value, readDeadline(replies)));
        }
        return readsFieldDeadlines ? withFieldDeadlines(heads) : heads;
    }

    private List<Head> withFieldDeadlines(List<Head> heads) {
        List<Request> requests =
                heads.stream()
                        .filter(KeyReader::hasFields)
                        .map(
                                head ->
                                        FieldDeadlines.ask(
                                                head.key().name(),
                                                Objects.requireNonNull(head.value())))
                        .toList();
        Iterator<Reply> replies = deployment.run(requests, null).iterator();
        List<Head> result = new ArrayList<>();
        for (Head head : heads) {
            Page value = head.value();
            if (value != null && hasFields(head)) {
                Reply reply = replies.next();
                value = reply.refusal() == null ? FieldDeadlines.with(value, reply) : null;
            }
            result.add(new Head(head.key(), value, head.deadline()));
        }
        return result;
    }

    private static boolean hasFields(Head head) {
        return head.key().valueType() == ValueType.HASH
                && head.value() != null
                && !head.value().items().isEmpty();
    }

    /** An error is left to the reader of single values, which can ask for smaller pages. */
    private static @Nullable Page whole(ValueType type, Reply reply) {
        if (reply.refusal() != null) {
            return null;
        }
        Page page = type.page(reply, ValueType.START, HEAD_COUNT);
        return page.next() == null ? page : null;
    }

    /** Returns a key's deadline as {@code PEXPIRETIME} does. */
    long deadline(byte[] key) {
        return readDeadline(deployment.run(askDeadline(key), null).iterator()).number();
    }

    List<Request> askDeadline(byte[] key) {
        return hasExactDeadlines
                ? List.of(Request.of("PEXPIRETIME", key))
                : List.of(Request.near(key, "TIME"), Request.of("PTTL", key));
    }

    /** Consumes the replies to {@link #askDeadline}. */
    Reply readDeadline(Iterator<Reply> replies) {
        if (hasExactDeadlines) {
            return replies.next();
        }
        long now = replies.next().millis();
        Reply left = replies.next();
        return left.refusal() != null || left.number() < 0 ? left : new Reply(now + left.number());
    }

    /** Reads a page of a value. */
    Page page(ValueType type, byte[] key, String cursor, int count, Pager pager) {
        Page page = type.page(deployment.call(type.read(key, cursor, count), pager), cursor, count);
        return readsFieldDeadlines && type == ValueType.HASH && !page.items().isEmpty()
                ? FieldDeadlines.with(page, deployment.call(FieldDeadlines.ask(key, page)))
                : page;
    }

    void forEachPage(ValueType type, byte[] key, Consumer<Page> visitor) {
        var pager = new Pager();
        for (String cursor = ValueType.START; cursor != null; ) {
            String from = cursor;
            Page page = pager.next(count -> page(type, key, from, count, pager));
            visitor.accept(page);
            cursor = page.next();
        }
    }
}
