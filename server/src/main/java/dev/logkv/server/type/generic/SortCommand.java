package dev.logkv.server.type.generic;

import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Category;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Permission;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.type.KeyChanges;
import dev.logkv.server.type.Span;
import dev.logkv.server.type.generic.RowSorter.Row;
import dev.logkv.server.type.list.ListEnd;
import dev.logkv.server.type.list.ListValue;
import dev.logkv.server.type.set.SetValue;
import dev.logkv.server.type.zset.SortedSetValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One execution of {@code SORT} or {@code SORT_RO}. */
final class SortCommand {
    private static final String SYNTAX =
            "key [BY pattern] [LIMIT offset count] [GET pattern [GET pattern ...]] [ASC | DESC] [ALPHA]";

    private final Call call;
    private final List<SortPattern> gets = new ArrayList<>();
    private SortPattern by = SortPattern.ELEMENT;
    private boolean sorts = true;
    private boolean descending;
    private boolean alpha;
    private long offset;
    private long limit = -1;
    private byte @Nullable [] destination;

    private SortCommand(Call call) {
        this.call = call;
        for (int i = 2; i < call.count(); i++) {
            i = parseOption(i);
        }
        if (gets.isEmpty()) {
            gets.add(SortPattern.ELEMENT);
        }
    }

    static void declare(CommandTable table) {
        Rows group = table.group(Group.GENERIC);
        group.grow("sort", -2, SYNTAX + " [STORE destination]")
                .keys(KeyPositions.FIRST.andOption(SortCommand::destinationIndex), READ, WRITE)
                .dangerous()
                .about(Category.SET, Category.SORTEDSET, Category.LIST)
                .runs(call -> new SortCommand(call).run());
        group.read("sort_ro", -2, SYNTAX)
                .key(READ)
                .dangerous()
                .about(Category.SET, Category.SORTEDSET, Category.LIST)
                .runs(call -> new SortCommand(call).run());
    }

    /**
     * Returns the argument index of the last {@code STORE} key, or 0 if there is none. The request
     * may be malformed.
     */
    private static int destinationIndex(byte[][] request) {
        int index = 0;
        for (int i = 2; i < request.length - 1; i++) {
            switch (Text.excerpt(request[i]).toUpperCase(Locale.ROOT)) {
                case "STORE" -> index = ++i;
                case "BY", "GET" -> i++;
                case "LIMIT" -> i += 2;
                default -> {}
            }
        }
        return index;
    }

    private SortPattern pattern(int index) {
        var pattern = new SortPattern(call.argument(index));
        if (call.keyspace().isPartial() && !pattern.staysInSlotOf(call.argument(1))) {
            throw CommandException.crossSlot();
        }
        return pattern;
    }

    /**
     * Throws unless the user may read all keys. This is required because the keys that a pattern
     * refers to depend on the data.
     */
    private void checkAllKeys(String option) {
        if (!call.caller()
                .mayUseKeys(call.command(), call.request(), Bytes.EMPTY, Permission.READ)) {
            throw new CommandException(
                    "ERR "
                            + option
                            + " option of SORT denied due to insufficient ACL permissions.");
        }
    }

    /** Parses the option at an index, and returns the index of its last argument. */
    private int parseOption(int index) {
        int last = index;
        switch (call.keyword(index)) {
            case "ASC" -> descending = false;
            case "DESC" -> descending = true;
            case "ALPHA" -> alpha = true;
            case "GET" -> {
                gets.add(pattern(++last));
                checkAllKeys("GET");
            }
            case "BY" -> {
                by = pattern(++last);
                sorts &= by.namesKeys();
                if (by.namesKeys()) {
                    checkAllKeys("BY");
                }
            }
            case "LIMIT" -> {
                if (index + 2 >= call.count()) {
                    throw CommandException.syntax();
                }
                offset = call.integer(++last);
                limit = call.integer(++last);
            }
            case "STORE" -> {
                if (call.command().has(Flag.READONLY)) {
                    throw CommandException.syntax();
                }
                destination = call.argument(++last);
            }
            default -> throw CommandException.syntax();
        }
        return last;
    }

    private void run() {
        Item item = call.item(1);
        if (!sorts
                && item.type() == Type.SET
                && (destination != null || call.caller().isInScript())) {
            // Sort anyway. A set has no order of its own, and a stored list or a script must be
            // deterministic.
            sorts = true;
            alpha = true;
            by = SortPattern.ELEMENT;
        }
        long from = Math.clamp(offset, 0, item.size());
        var span = new Span(from, Math.min(limit < 0 ? item.size() : limit, item.size() - from));
        if (destination != null) {
            store(item, span, destination);
        } else {
            call.reply().array(span.count() * gets.size());
            visit(item, span, value -> call.reply().bulk(value));
        }
    }

    /** Visits the values of the result. */
    private void visit(Item item, Span span, Consumer<byte @Nullable []> visitor) {
        Consumer<byte[]> lookUps =
                element -> gets.forEach(get -> visitor.accept(get.lookUp(call, element)));
        if (!sorts) {
            read(item, span, descending, lookUps);
            return;
        }
        var sorter =
                new RowSorter(
                        call.keyspace().overlay(),
                        descending,
                        destination == null ? null : item.draft());
        read(item, new Span(0, item.size()), false, element -> sorter.add(rowOf(element)));
        sorter.finish(span, lookUps);
    }

    private Row rowOf(byte[] element) {
        byte[] weight = by.lookUp(call, element);
        return alpha
                ? new Row(element, 0, weight)
                : new Row(element, weight == null ? 0 : score(weight), element);
    }

    /**
     * Visits a range of a collection in its stored order, or in reverse. A set ignores {@code
     * reversed}.
     */
    private void read(Item item, Span span, boolean reversed, Consumer<byte[]> visitor) {
        switch (item.type()) {
            case NONE, LIST -> {
                long from = reversed ? item.size() - span.to() : span.from();
                new ListValue(item)
                        .forEach(
                                from,
                                from + span.count(),
                                reversed ? ListEnd.RIGHT : ListEnd.LEFT,
                                (array, at, length) ->
                                        visitor.accept(Arrays.copyOfRange(array, at, at + length)));
            }
            case SET -> {
                long[] visited = {0};
                new SetValue(item)
                        .forEachWhile(entry -> {
                            long index = visited[0]++;
                            if (index >= span.from() && index < span.to()) {
                                visitor.accept(entry.member());
                            }
                            return index < span.to();
                        });
            }
            case ZSET -> {
                var set = new SortedSetValue(item);
                set.forEachMember(span.from(), span.count(), reversed, visitor);
            }
            case STRING, HASH, STREAM, JSON -> throw CommandException.wrongType();
        }
    }

    private void store(Item item, Span span, byte[] name) {
        Item draft = item.draft();
        var list = new ListValue(draft);
        visit(
                item,
                span,
                value ->
                        list.push(
                                ListEnd.RIGHT,
                                List.of(Objects.requireNonNullElse(value, Bytes.EMPTY))));
        KeyChanges.replace(call.database().item(name), draft, "sortstore");
        call.reply().integer(draft.size());
    }

    /**
     * Parses like C's strtod: leading whitespace is skipped, a zero byte ends the text, and empty
     * text is 0.
     */
    private static double score(byte[] text) {
        int end = 0;
        while (end < text.length && text[end] != 0) {
            end++;
        }
        int start = 0;
        while (start < end && " \t\n\u000b\f\r".indexOf(text[start]) >= 0) {
            start++;
        }
        String error = "ERR One or more scores can't be converted into double";
        double score =
                end == 0 ? 0 : Numbers.parseDouble(Arrays.copyOfRange(text, start, end), error);
        if (score != 0 && Math.abs(score) < Double.MIN_NORMAL) {
            // Reject subnormal numbers, which strtod reports as an underflow.
            throw new CommandException(error);
        }
        return score + 0; // turns -0 into 0
    }
}
