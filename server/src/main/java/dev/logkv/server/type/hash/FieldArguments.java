package dev.logkv.server.type.hash;

import dev.logkv.server.command.Call;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.type.TimeForm;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of a command with a {@code FIELDS} block. Options may precede or follow the block.
 * Each command family has its own parser, because Redis's error messages differ between them.
 */
final class FieldArguments {
    private static final Set<String> EXPIRE_CONDITIONS = Set.of("NX", "XX", "GT", "LT");

    private final Call call;
    private @Nullable List<byte[]> block;
    private String condition = "";
    private long deadline = Item.NO_DEADLINE;
    private boolean hasTimeOption;

    private FieldArguments(Call call) {
        this.call = call;
    }

    /** Returns the fields of a command without options. */
    static List<byte[]> fieldsOnly(Call call) {
        if (!call.keyword(2).equals("FIELDS")) {
            throw new CommandException(
                    "ERR Mandatory argument FIELDS is missing or not at the right position");
        }
        long count =
                call.integer(
                        3, 1, Long.MAX_VALUE, "ERR Number of fields must be a positive integer");
        if (count != call.count() - 4) {
            throw new CommandException(
                    "ERR The `numfields` parameter must match the number of arguments");
        }
        return call.arguments(4);
    }

    static FieldArguments ofExpire(Call call, TimeForm form) {
        var parsed = new FieldArguments(call);
        parsed.parseDeadline(form, 2);
        var conditions = new HashSet<String>();
        for (int i = 3; i < call.count(); i++) {
            String word = call.keyword(i);
            if (EXPIRE_CONDITIONS.contains(word)) {
                conditions.add(word);
                parsed.condition = word;
            } else {
                parsed.checkStartsBlock(i);
                if (i + 2 >= call.count()) {
                    throw new CommandException(
                            "ERR FIELDS requires at least numfields and one field argument");
                }
                i = parsed.parseBlock(i, 1, "ERR Parameter `numFields` should be greater than 0");
            }
        }
        if (parsed.block != null && conditions.size() > 1) {
            throw new CommandException("ERR Multiple condition flags specified");
        }
        return parsed;
    }

    static FieldArguments ofGet(Call call) {
        return new FieldArguments(call).parseOptions(1, "PERSIST", Set.of());
    }

    static FieldArguments ofSet(Call call) {
        return new FieldArguments(call).parseOptions(2, "KEEPTTL", Set.of("FNX", "FXX"));
    }

    /** Returns the fields, for {@code HSETEX} each with its value. Fails if there are none. */
    List<byte[]> block() {
        if (block == null) {
            throw new CommandException("ERR missing FIELDS argument");
        }
        return block;
    }

    /** Returns the condition's keyword, or an empty string. */
    String condition() {
        return condition;
    }

    /** Returns the deadline, which may have passed, or {@link Item#NO_DEADLINE}. */
    long deadline() {
        return deadline;
    }

    /** Returns whether there is a time, {@code PERSIST} or {@code KEEPTTL}. */
    boolean hasTimeOption() {
        return hasTimeOption;
    }

    private FieldArguments parseOptions(int width, String timeFlag, Set<String> conditions) {
        for (int i = 2; i < call.count(); i++) {
            String word = call.keyword(i);
            TimeForm form = TimeForm.named(word);
            if (form != null || word.equals(timeFlag)) {
                checkOnlyOne(hasTimeOption, "EX, PX, EXAT, PXAT or " + timeFlag);
                hasTimeOption = true;
                if (form != null) {
                    parseDeadline(form, ++i);
                }
            } else if (conditions.contains(word)) {
                checkOnlyOne(!condition.isEmpty(), "FXX or FNX");
                condition = word;
            } else {
                checkStartsBlock(i);
                i = parseBlock(i, width, "ERR invalid number of fields");
            }
        }
        return this;
    }

    private void checkStartsBlock(int index) {
        if (!call.keyword(index).equals("FIELDS")) {
            throw new CommandException(
                    "ERR unknown argument: " + Text.excerpt(call.argument(index)));
        }
        if (block != null) {
            throw new CommandException("ERR FIELDS keyword specified multiple times");
        }
    }

    /**
     * Parses the {@code FIELDS} block, which has {@code width} arguments per field, and returns the
     * index of its last argument.
     */
    private int parseBlock(int start, int width, String badCount) {
        if (start + 1 == call.count()) {
            throw CommandException.wrongArity(call.command().name());
        }
        long end = start + 2L + width * call.integer(start + 1, 1, Integer.MAX_VALUE, badCount);
        if (end > call.count()) {
            throw new CommandException("ERR wrong number of arguments");
        }
        block = call.arguments(start + 2, (int) end);
        return (int) end - 1;
    }

    private void parseDeadline(TimeForm form, int index) {
        if (index == call.count()) {
            throw new CommandException("ERR missing expire time");
        }
        if (call.integer(index) < 0) {
            throw new CommandException("ERR invalid expire time, must be >= 0");
        }
        deadline = form.deadline(call, index);
        if (deadline > HashValue.DEADLINE_MAX) {
            throw TimeForm.invalid(call);
        }
    }

    private static void checkOnlyOne(boolean isRepeated, String options) {
        if (isRepeated) {
            throw new CommandException(
                    "ERR Only one of " + options + " arguments can be specified");
        }
    }
}
