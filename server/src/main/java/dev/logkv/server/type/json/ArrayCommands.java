package dev.logkv.server.type.json;

import dev.logkv.server.command.Call;
import dev.logkv.server.resp.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;

/** The commands on arrays. A negative index counts from the end. */
final class ArrayCommands {
    /** The estimated heap size of a parsed argument, apart from its text. */
    private static final int VALUE_BYTES = 32;

    private ArrayCommands() {}

    static void append(Call call) {
        insert(call, OptionalLong.empty(), 3);
    }

    static void insert(Call call) {
        insert(call, OptionalLong.of(call.integer(3)), 4);
    }

    static void index(Call call) {
        var target = new Target(call);
        var wanted = new JsonText(target.input(3).bytes(), target.work());
        long from = call.count() > 4 ? call.integer(4) : 0;
        long to = call.count() > 5 ? call.integer(5) : 0;
        target.read(
                Kind.ARRAY,
                array -> call.reply().integer(indexOf(target.text(), array, wanted, from, to)));
    }

    static void pop(Call call) {
        var target = new Target(call);
        long index = call.count() > 3 ? call.integer(3) : -1;
        JsonText text = target.text();
        target.write(
                Kind.ARRAY,
                array -> {
                    int count = text.count(array);
                    if (count == 0) {
                        return call.reply()::nil;
                    }
                    Place element = text.element(array, clamp(index, count));
                    target.edits().remove(element);
                    return () -> call.reply().bulkInParts(sink -> text.copy(element, sink));
                });
    }

    static void trim(Call call) {
        var target = new Target(call);
        long from = call.integer(3);
        long to = call.integer(4);
        JsonText text = target.text();
        target.write(
                Kind.ARRAY,
                array -> {
                    int count = text.count(array);
                    int first = clamp(from, count);
                    int kept =
                            from >= count || count == 0
                                    ? 0
                                    : Math.max(0, clamp(to, count) - first + 1);
                    keep(target, array, count, first, kept);
                    return () -> call.reply().integer(kept);
                });
    }

    /** Inserts the values from an argument on, before an index or else at the end. */
    private static void insert(Call call, OptionalLong index, int firstValue) {
        var target = new Target(call);
        // The values, with a comma before and after each.
        var parts = new ArrayList<>(List.of(Edits.COMMA));
        int levels = 0;
        for (int i = firstValue; i < call.count(); i++) {
            target.work().reserve(VALUE_BYTES);
            JsonInput value = target.input(i);
            levels = Math.max(levels, value.levels());
            parts.add(value.bytes());
            parts.add(Edits.COMMA);
        }
        int depth = levels + 1;
        int added = call.count() - firstValue;
        JsonText text = target.text();
        target.write(
                Kind.ARRAY,
                array -> {
                    JsonInput.checkDepth(array.depth() + depth);
                    int count = text.count(array);
                    long before = index.orElse(count);
                    if (before < -count || before > count) {
                        throw new CommandException("ERR index out of bounds");
                    }
                    if (before == count) {
                        target.edits()
                                .append(
                                        array,
                                        parts.subList(0, parts.size() - 1),
                                        added,
                                        count == 0);
                    } else {
                        int offset = text.element(array, clamp(before, count)).entry();
                        target.edits()
                                .splice(
                                        array,
                                        offset,
                                        offset,
                                        parts.subList(1, parts.size()),
                                        added);
                    }
                    return () -> call.reply().integer((long) count + added);
                });
    }

    /** Returns the index of a value, or -1. The end is exclusive, and 0 stands for the length. */
    private static int indexOf(JsonText text, Place array, JsonText wanted, long from, long to) {
        int count = text.count(array);
        long end = to > 0 ? to : count + to;
        var comparison = new Comparison(text, wanted);
        int index = clamp(from, count);
        Place element = text.advance(text.first(array), index);
        for (; element != null && index < end; element = text.next(element), index++) {
            if (comparison.areEqual(element, Place.ROOT, true)) {
                return index;
            }
        }
        return -1;
    }

    /** Removes all elements of an array except a range. */
    private static void keep(Target target, Place array, int count, int first, int kept) {
        if (kept == count) {
            return;
        }
        JsonText text = target.text();
        int from = array.value() + 1;
        int to = text.end(array) - 1;
        if (kept == 0) {
            target.edits().splice(array, from, to, List.of(), -count);
            return;
        }
        Place start = text.element(array, first);
        Place last = Objects.requireNonNull(text.advance(start, kept - 1L));
        target.edits().splice(array, from, start.entry(), List.of(), -first);
        target.edits().splice(array, text.end(last), to, List.of(), first + kept - count);
    }

    /** Returns the nearest index of an array, or 0 if it is empty. */
    private static int clamp(long index, int count) {
        return Math.clamp(index < 0 ? count + index : index, 0, Math.max(0, count - 1));
    }
}
