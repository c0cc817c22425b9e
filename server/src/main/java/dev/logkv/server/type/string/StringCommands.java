package dev.logkv.server.type.string;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.ANY;
import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.READ_WRITE;
import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Permission;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.LongDouble;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.Text;
import dev.logkv.server.type.KeyChanges;
import dev.logkv.server.type.SetOptions;
import dev.logkv.server.type.Span;
import dev.logkv.server.type.TimeForm;
import dev.logkv.server.type.ValueCondition;
import java.util.Locale;
import java.util.Set;

/** The commands on strings and on counters, which are strings of digits. */
public final class StringCommands {
    private static final Set<String> SET_WORDS =
            Set.of("NX", "XX", "IFEQ", "IFNE", "IFDEQ", "IFDNE", "GET", "KEEPTTL");
    private static final Set<String> MSETEX_WORDS = Set.of("NX", "XX", "KEEPTTL");

    private StringCommands() {}

    /** Declares all commands of this package. */
    public static void declare(CommandTable table) {
        Rows group = table.group(Group.STRING);
        KeyPositions pairs = KeyPositions.range(1, -1, 2);
        group.read("get", 2, "key")
                .key(READ)
                .ordinary(FAST)
                .runs(call -> reply(call, call.item(1, Type.STRING)));
        group.read("mget", -2, "key [key ...]")
                .keys(KeyPositions.ALL, READ)
                .ordinary(FAST)
                .runs(StringCommands::mget);
        group.write("getdel", 2, "key").key(READ_WRITE).ordinary(FAST).runs(StringCommands::getdel);
        group.read("digest", 2, "key").key(READ).ordinary(FAST).runs(StringCommands::digest);
        group.write("delex", -2, "key [" + ValueCondition.SYNTAX + "]")
                .key(WRITE)
                .ordinary(FAST)
                .runs(StringCommands::delex);
        group.write("delifeq", 3, "key value")
                .key(WRITE)
                .ordinary(FAST)
                .runs(StringCommands::delifeq);
        group.write("getex", -2, "key [" + TimeForm.SYNTAX + " | PERSIST]")
                .key(READ_WRITE)
                .ordinary(FAST)
                .runs(StringCommands::getex);
        group.grow(
                        "set",
                        -3,
                        "key value [NX | XX | "
                                + ValueCondition.SYNTAX
                                + "] [GET] ["
                                + TimeForm.SYNTAX
                                + " | KEEPTTL]")
                .keys(KeyPositions.FIRST, (request, _) -> permissionOfSet(request))
                .ordinary()
                .runs(StringCommands::set);
        group.grow("setnx", 3, "key value")
                .key(WRITE)
                .ordinary(FAST)
                .runs(call -> call.reply().integer(setAll(call, true)));
        group.grow("setex", 4, "key seconds value")
                .key(WRITE)
                .ordinary()
                .runs(call -> setex(call, TimeForm.EX));
        group.grow("psetex", 4, "key milliseconds value")
                .key(WRITE)
                .ordinary()
                .runs(call -> setex(call, TimeForm.PX));
        group.grow("getset", 3, "key value")
                .key(READ_WRITE)
                .ordinary(FAST)
                .runs(StringCommands::getset);
        group.grow("mset", -3, "key value [key value ...]")
                .keys(pairs, WRITE)
                .ordinary()
                .runs(StringCommands::mset);
        group.grow("msetnx", -3, "key value [key value ...]")
                .keys(pairs, WRITE)
                .ordinary()
                .runs(call -> call.reply().integer(setAll(call, true)));
        group.grow(
                        "msetex",
                        -4,
                        "numkeys key value [key value ...] [NX | XX] ["
                                + TimeForm.SYNTAX
                                + " | KEEPTTL]")
                .keys(KeyPositions.countedPairs(1), WRITE)
                .ordinary()
                .runs(StringCommands::msetex);
        group.read("strlen", 2, "key")
                .key(ANY)
                .ordinary(FAST)
                .runs(call -> call.reply().integer(call.header(1).require(Type.STRING).size()));
        group.read("getrange", 4, "key start end")
                .key(READ)
                .ordinary()
                .runs(StringCommands::getrange);
        group.read("substr", 4, "key start end")
                .key(READ)
                .ordinary()
                .runs(StringCommands::getrange);
        group.grow("setrange", 4, "key offset value")
                .key(WRITE)
                .ordinary()
                .runs(StringCommands::setrange);
        group.grow("append", 3, "key value").key(WRITE).ordinary(FAST).runs(StringCommands::append);
        group.grow("incr", 2, "key")
                .key(READ_WRITE)
                .ordinary(FAST)
                .runs(call -> increment(call, 1));
        group.grow("decr", 2, "key")
                .key(READ_WRITE)
                .ordinary(FAST)
                .runs(call -> increment(call, -1));
        group.grow("incrby", 3, "key increment")
                .key(READ_WRITE)
                .ordinary(FAST)
                .runs(call -> increment(call, call.integer(2)));
        group.grow("decrby", 3, "key decrement")
                .key(READ_WRITE)
                .ordinary(FAST)
                .runs(StringCommands::decrby);
        group.grow("incrbyfloat", 3, "key increment")
                .key(READ_WRITE)
                .ordinary(FAST)
                .runs(StringCommands::incrbyfloat);
        group.read("lcs", -3, "key1 key2 [LEN] [IDX] [MINMATCHLEN length] [WITHMATCHLEN]")
                .keys(KeyPositions.FIRST_TWO, READ)
                .ordinary()
                .runs(LcsCommand::run);
        BitCommands.declare(table);
    }

    private static void mget(Call call) {
        call.reply().array(call.count() - 1L);
        for (int i = 1; i < call.count(); i++) {
            reply(call, call.item(i));
        }
    }

    private static void getdel(Call call) {
        Item item = call.item(1, Type.STRING);
        reply(call, item);
        KeyChanges.delete(item);
    }

    private static void digest(Call call) {
        Item item = call.item(1, Type.STRING);
        if (item.exists()) {
            call.reply().bulk(new StringValue(item).digest());
        } else {
            call.reply().nil();
        }
    }

    private static void delex(Call call) {
        if (call.count() != 2 && call.count() != 4) {
            throw CommandException.wrongArity(call.command().name());
        }
        boolean isConditional = call.count() == 4;
        Item item = isConditional ? call.item(1) : call.header(1);
        boolean deletes = true;
        if (isConditional && item.exists()) {
            if (item.type() != Type.STRING) {
                throw new CommandException(
                        "ERR Key should be of string type if conditions are specified");
            }
            ValueCondition condition = ValueCondition.named(call.keyword(2));
            if (condition == null) {
                throw new CommandException(
                        "ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
            }
            deletes = holds(condition, item, call.argument(3));
        }
        call.reply().integer(deletes && KeyChanges.delete(item));
    }

    private static void delifeq(Call call) {
        Item item = call.item(1, Type.STRING);
        call.reply()
                .integer(
                        holds(ValueCondition.IFEQ, item, call.argument(2))
                                && KeyChanges.delete(item));
    }

    private static void getex(Call call) {
        SetOptions options;
        try {
            options = SetOptions.parse(call, 2, Set.of("PERSIST"));
        } catch (CommandException e) {
            // Redis checks the time only for a string that exists.
            if (e.reply().equals(CommandException.syntax().reply())
                    || call.item(1, Type.STRING).exists()) {
                throw e;
            }
            options = SetOptions.NONE;
        }
        Item item = call.item(1, Type.STRING);
        reply(call, item);
        if (options.has("PERSIST")) {
            KeyChanges.persist(item);
        } else if (item.exists() && options.deadline() != Item.NO_DEADLINE) {
            KeyChanges.expire(item, options.deadline());
        }
    }

    /**
     * Returns the permission that a request needs. With the option {@code GET} or a condition on
     * the value, {@code SET} also reads its key.
     */
    private static Permission permissionOfSet(byte[][] request) {
        for (int i = 3; i < request.length; i++) {
            String word = Text.excerpt(request[i]).toUpperCase(Locale.ROOT);
            if (word.equals("GET") || ValueCondition.named(word) != null) {
                return READ_WRITE;
            }
        }
        return WRITE;
    }

    private static void set(Call call) {
        SetOptions options = SetOptions.parse(call, 3, SET_WORDS);
        ValueCondition condition = options.condition();
        Item item =
                options.has("GET") || condition != null
                        ? call.item(1, Type.STRING)
                        : call.header(1);
        boolean forbidden =
                condition != null
                        ? !holds(condition, item, call.argument(options.expectedIndex()))
                        : options.forbids(item.exists());
        if (options.has("GET")) {
            reply(call, item);
        } else if (forbidden) {
            call.reply().nil();
        } else {
            call.reply().ok();
        }
        if (!forbidden) {
            store(item, call.argument(2), options);
        }
    }

    /**
     * Returns whether a condition holds for a key that is a string or absent. As in Redis, the
     * digest's format is not checked for an absent key.
     */
    private static boolean holds(ValueCondition condition, Item item, byte[] expected) {
        if (!item.exists()) {
            return condition.isNegated();
        }
        if (condition.isOfDigests() && expected.length != StringValue.DIGEST_CHARS) {
            throw new CommandException("ERR must be exactly 16 hexadecimal characters");
        }
        var value = new StringValue(item);
        boolean equal =
                condition.isOfDigests()
                        ? value.digest().equalsIgnoreCase(Text.of(expected))
                        : value.matches(expected);
        return equal != condition.isNegated();
    }

    private static void setex(Call call, TimeForm form) {
        long deadline = form.positiveDeadline(call, 2);
        store(call.header(1), call.argument(3), deadline);
        call.reply().ok();
    }

    private static void getset(Call call) {
        Item item = call.item(1, Type.STRING);
        reply(call, item);
        store(item, call.argument(2), Item.NO_DEADLINE);
    }

    private static void mset(Call call) {
        setAll(call, false);
        call.reply().ok();
    }

    private static void msetex(Call call) {
        long pairs = call.integer(1, 1, Integer.MAX_VALUE, "ERR invalid numkeys value");
        if (2 + 2 * pairs > call.count()) {
            throw new CommandException("ERR wrong number of key-value pairs");
        }
        int end = 2 + 2 * (int) pairs;
        SetOptions options = SetOptions.parse(call, end, MSETEX_WORDS);
        boolean isConditional = options.has("NX") || options.has("XX");
        boolean allowed = true;
        for (int i = 2; isConditional && allowed && i < end; i += 2) {
            allowed = !options.forbids(call.header(i).exists());
        }
        for (int i = 2; allowed && i < end; i += 2) {
            Item item = call.header(i);
            if (options.deadline() == Item.NO_DEADLINE) {
                store(item, call.argument(i + 1), options);
            } else {
                // Redis sends these events in the opposite order to those of SET.
                StringValue.set(item, call.argument(i + 1));
                item.setDeadline(options.deadline());
                item.save();
                item.notify('g', "expire");
                item.notify(Type.STRING.eventClass(), "set");
            }
        }
        call.reply().integer(allowed);
    }

    private static boolean setAll(Call call, boolean onlyIfAbsent) {
        if (call.count() % 2 == 0) {
            throw CommandException.wrongArity(call.command().name());
        }
        for (int i = 1; onlyIfAbsent && i < call.count(); i += 2) {
            if (call.header(i).exists()) {
                return false;
            }
        }
        for (int i = 1; i < call.count(); i += 2) {
            store(call.header(i), call.argument(i + 1), Item.NO_DEADLINE);
        }
        return true;
    }

    private static void getrange(Call call) {
        long start = call.integer(2);
        long end = call.integer(3);
        var value = new StringValue(call.item(1, Type.STRING));
        Span span = Span.ofString(start, end, value.length());
        reply(call, value, (int) span.from(), (int) span.count());
    }

    private static void setrange(Call call) {
        long offset = call.integer(2);
        if (offset < 0) {
            throw new CommandException("ERR offset is out of range");
        }
        Item item = call.item(1, Type.STRING);
        if (call.argument(3).length > 0) {
            new StringValue(item).write(offset, call.argument(3));
            item.save("setrange");
        }
        call.reply().integer(item.size());
    }

    private static void append(Call call) {
        Item item = call.item(1, Type.STRING);
        new StringValue(item).write(item.size(), call.argument(2));
        item.save("append");
        call.reply().integer(item.size());
    }

    private static void decrby(Call call) {
        long decrement = call.integer(2);
        if (decrement == Long.MIN_VALUE) {
            throw new CommandException("ERR decrement would overflow");
        }
        increment(call, -decrement);
    }

    private static void increment(Call call, long increment) {
        Item item = call.item(1, Type.STRING);
        long sum =
                Numbers.add(Numbers.parseInteger(digits(item), Numbers.NOT_AN_INTEGER), increment);
        StringValue.update(item, Numbers.digits(sum));
        item.save("incrby");
        call.reply().integer(sum);
    }

    private static void incrbyfloat(Call call) {
        Item item = call.item(1, Type.STRING);
        byte[] sum =
                LongDouble.parse(digits(item), Numbers.NOT_A_FLOAT)
                        .plus(LongDouble.parse(call.argument(2), Numbers.NOT_A_FLOAT));
        StringValue.update(item, sum);
        item.save("incrbyfloat");
        call.reply().bulk(sum);
    }

    /**
     * Returns the text to parse as a counter, or "0" for an absent key. A string too long to be
     * stored inline yields empty text, which correctly fails to parse.
     */
    private static byte[] digits(Item item) {
        return item.exists() ? item.body() : Numbers.digits(0);
    }

    private static void store(Item item, byte[] value, SetOptions options) {
        if (options.has("KEEPTTL")) {
            StringValue.update(item, value);
            item.save("set");
        } else {
            store(item, value, options.deadline());
        }
    }

    private static void store(Item item, byte[] value, long deadline) {
        StringValue.set(item, value);
        item.setDeadline(deadline);
        item.save("set");
        if (deadline != Item.NO_DEADLINE) {
            item.notify('g', "expire");
        }
    }

    /** Replies with a string, or with null for a key that is absent or has another type. */
    private static void reply(Call call, Item item) {
        if (item.type() != Type.STRING) {
            call.reply().nil();
        } else if (item.isInline()) {
            call.reply().bulk(item.body());
        } else {
            reply(call, new StringValue(item), 0, (int) item.size());
        }
    }

    private static void reply(Call call, StringValue value, int from, int count) {
        call.reply()
                .bulk(
                        count,
                        (done, part, target, offset) ->
                                value.read(from + done, part, target, offset));
    }
}
