package dev.logkv.server.type.member;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.ScanOptions;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.type.KeyChanges;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The handlers and steps that hashes, sets and sorted sets share. */
public final class MemberCommands {
    public static final String SCAN_SYNTAX = "key cursor [MATCH pattern] [COUNT count]";

    /** The heap bytes of a member in a Java collection, apart from its content. */
    private static final int RETAINED_OVERHEAD_BYTES = 96;

    private MemberCommands() {}

    /**
     * Removes the members named by the arguments from index 2 on. The keyspace event is named after
     * the command.
     */
    public static void remove(Call call, MemberTable table) {
        long removed = 0;
        for (byte[] member : call.arguments(2)) {
            removed += table.remove(member) ? 1 : 0;
        }
        if (removed > 0) {
            table.item().save(call.command().name());
        }
        call.reply().integer(removed);
    }

    /**
     * Replies with a page of a scan.
     *
     * @param value returns what follows each member in the reply; null for members only
     */
    public static void scan(
            Call call,
            Function<Call, MemberTable> lookup,
            ScanOptions.Extra extra,
            @Nullable Function<MemberTable.Entry, byte[]> value) {
        long cursor = ScanOptions.cursor(call, 2);
        MemberTable table = lookup.apply(call);
        // Redis ignores the options if the key is absent.
        ScanOptions options =
                ScanOptions.parse(call, table.item().exists() ? 3 : call.count(), extra);
        ScanOptions.replyPage(
                call.reply(),
                page ->
                        table.scan(
                                cursor,
                                options.count(),
                                entry -> {
                                    if (options.matches(entry.member())) {
                                        page.accept(entry.member());
                                        if (value != null && !options.omitsValues()) {
                                            page.accept(value.apply(entry));
                                        }
                                    }
                                }));
    }

    /**
     * Stores a result under the key in argument 1, and replies with its size. The result is built
     * in a temporary value, so that key may also be a source. The keyspace event is named after the
     * command.
     */
    public static void store(Call call, Consumer<Item> builder) {
        store(call, call.header(1), call.command().name(), builder);
    }

    /** Like {@link #store(Call, Consumer)}, for any destination and event. */
    public static void store(Call call, Item destination, String event, Consumer<Item> builder) {
        Item draft = destination.draft();
        builder.accept(draft);
        KeyChanges.replace(destination, draft, event);
        call.reply().integer(draft.size());
    }

    /**
     * Checks in advance whether a union's writes can be buffered, using the largest input as a
     * lower bound for its size. A union that must be committed in parts then skips a futile attempt
     * in memory.
     */
    public static void expectUnion(Call call, List<MemberTable> inputs) {
        long members =
                inputs.stream()
                        .filter(input -> !input.item().isInline())
                        .mapToLong(MemberTable::size)
                        .max()
                        .orElse(0);
        call.keyspace().overlay().expectEntries(2 * members);
    }

    /** Counts the memory of bytes that the handler keeps in a Java collection. */
    public static void reserve(Call call, byte[] retained) {
        call.reserve((long) RETAINED_OVERHEAD_BYTES + retained.length);
    }

    /** Parses the {@code LIMIT} of an intersection's cardinality, where 0 means none. */
    public static long limit(Call call, int index) {
        long limit = call.integer(index, 0, Long.MAX_VALUE, "ERR LIMIT can't be negative");
        return limit == 0 ? Long.MAX_VALUE : limit;
    }
}
