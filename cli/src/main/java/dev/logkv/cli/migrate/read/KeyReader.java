package dev.logkv.cli.migrate.read;

import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Inventory;
import dev.logkv.cli.migrate.connect.Pager;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.ValueType;
import dev.logkv.cli.migrate.connect.ValueType.Page;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads keys' deadlines (expiry times) and values, page by page, from the source or target. */
public final class KeyReader {

    private final Deployment deployment;
    private final boolean hasExactDeadlines;
    private final boolean readsFieldDeadlines;

    public KeyReader(Deployment deployment, boolean readsFieldDeadlines) {
        this.readsFieldDeadlines = readsFieldDeadlines;
        this.deployment = deployment;
        hasExactDeadlines = new Inventory(deployment).isAtLeast(7);
    }

    /**
     * Returns whether the server reports exact deadlines. Before Redis 7.0, they have to be
     * computed from the time to live.
     */
    public boolean hasExactDeadlines() {
        return hasExactDeadlines;
    }

    boolean readsFieldDeadlines(@Nullable ValueType type) {
        return readsFieldDeadlines && type == ValueType.HASH;
    }

    /** Returns a key's deadline as {@code PEXPIRETIME} does. */
    public long deadline(byte[] key) {
        return readDeadline(deployment.run(askDeadline(key), null).iterator()).number();
    }

    public List<Request> askDeadline(byte[] key) {
        return hasExactDeadlines
                ? List.of(Request.of("PEXPIRETIME", key))
                : List.of(Request.near(key, "TIME"), Request.of("PTTL", key));
    }

    /** Consumes the replies to {@link #askDeadline}. */
    public Reply readDeadline(Iterator<Reply> replies) {
        if (hasExactDeadlines) {
            return replies.next();
        }
        long now = replies.next().millis();
        Reply left = replies.next();
        return left.refusal() != null || left.number() < 0 ? left : new Reply(now + left.number());
    }

    public void forEachPage(ValueType type, byte[] key, Consumer<Page> visitor) {
        var pager = new Pager();
        for (String cursor = ValueType.START; cursor != null; ) {
            String from = cursor;
            Page page = pager.next(count -> page(type, key, from, count, pager));
            visitor.accept(page);
            cursor = page.next();
        }
    }

    private Page page(ValueType type, byte[] key, String cursor, int count, Pager pager) {
        Page page = type.page(deployment.call(type.read(key, cursor, count), pager), cursor, count);
        return readsFieldDeadlines(type) && !page.items().isEmpty()
                ? FieldDeadlines.with(page, deployment.call(FieldDeadlines.ask(key, page)))
                : page;
    }
}
