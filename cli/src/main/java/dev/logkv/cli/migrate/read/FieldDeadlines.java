package dev.logkv.cli.migrate.read;

import dev.logkv.cli.migrate.connect.Clocks;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.ValueType.Page;
import dev.logkv.cli.migrate.connect.Writes;
import java.util.List;

/** Reads and sets the deadlines (expiry times) of hash fields, one page of fields at a time. */
public final class FieldDeadlines {
    public static final String LOSS =
            "some of its fields have deadlines; in the target, they never expire";

    private FieldDeadlines() {}

    /**
     * Returns the command that reads the deadlines of a page's fields. The page must not be empty.
     */
    public static Request ask(byte[] key, Page page) {
        Request request = Request.of("HPEXPIRETIME", key, "FIELDS", page.items().size() / 2);
        for (int i = 0; i < page.items().size(); i += 2) {
            request.add(page.items().get(i));
        }
        return request;
    }

    /**
     * Returns the page with the deadlines from a reply to {@link #ask}. A field that no longer
     * exists is treated as expired.
     */
    static Page with(Page page, Reply reply) {
        List<Long> deadlines =
                reply.list().stream()
                        .map(Reply::number)
                        .map(time -> time == Clocks.ABSENT ? Clocks.LONG_AGO : time)
                        .toList();
        return new Page(page.cursor(), page.items(), page.next(), deadlines);
    }

    /** Sets the deadlines of a page's fields. Must be called after the page has been written. */
    public static void write(byte[] key, Page page, Clocks clocks, Writes writes) {
        for (int i = 0; i < page.deadlines().size(); i++) {
            if (page.deadline(i) != Clocks.NEVER) {
                writes.add(
                        Request.of(
                                "HPEXPIREAT",
                                key,
                                clocks.translate(key, page.deadline(i)),
                                "FIELDS",
                                1,
                                page.items().get(2 * i)));
            }
        }
    }
}
