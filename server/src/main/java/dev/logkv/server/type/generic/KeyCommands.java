package dev.logkv.server.type.generic;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.ANY;
import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.READ_WRITE;
import static dev.logkv.server.command.Permission.WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.FlushLog;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.NamedDatabases;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.Text;
import dev.logkv.server.type.KeyChanges;
import dev.logkv.server.type.member.FieldOrder;
import java.util.function.Predicate;

/** The commands on keys of any type. */
public final class KeyCommands {

    /** Redis's longest string with the encoding {@code embstr}. */
    private static final int EMBEDDED_BYTES_MAX = 44;

    private KeyCommands() {}

    /** Declares all commands of this package. */
    public static void declare(CommandTable table, Receiver<FlushLog> flushLog) {
        DatabaseCommands.declare(table, flushLog);
        declareOwn(table);
        MemoryCommand.declare(table);
        ExpiryCommands.declare(table);
        SortCommand.declare(table);
    }

    private static void declareOwn(CommandTable table) {
        Rows group = table.group(Group.GENERIC);
        String keys = "key [key ...]";
        group.write("del", -2, keys)
                .keys(KeyPositions.ALL, WRITE)
                .ordinary()
                .runs(call -> countKeys(call, KeyChanges::delete));
        group.write("unlink", -2, keys)
                .keys(KeyPositions.ALL, WRITE)
                .ordinary(FAST)
                .runs(call -> countKeys(call, KeyChanges::delete));
        group.read("exists", -2, keys)
                .keys(KeyPositions.ALL, ANY)
                .ordinary(FAST)
                .runs(call -> countKeys(call, Item::exists));
        group.read("touch", -2, keys)
                .keys(KeyPositions.ALL, ANY)
                .ordinary(FAST)
                .runs(call -> countKeys(call, KeyCommands::touch));
        group.read("type", 2, "key")
                .key(ANY)
                .ordinary(FAST)
                .runs(call -> call.reply().status(call.header(1).type().label()));
        // The renames count as adding data, because the new name can be as long as a value.
        group.grow("rename", 3, "key newkey")
                .keys(KeyPositions.FIRST_TWO, READ_WRITE, WRITE)
                .ordinary(Flag.MOVES)
                .runs(KeyCommands::rename);
        group.grow("renamenx", 3, "key newkey")
                .keys(KeyPositions.FIRST_TWO, READ_WRITE, WRITE)
                .ordinary(FAST, Flag.MOVES)
                .runs(call -> call.reply().integer(rename(call, false)));
        group.grow("copy", -3, "source destination [DB destination-db] [REPLACE]")
                .keys(KeyPositions.FIRST_TWO, READ, WRITE)
                .ordinary()
                .inDatabases(NamedDatabases.after("DB", 3))
                .runs(KeyCommands::copy);
        group.grow("move", 3, "key db")
                .key(READ_WRITE)
                .ordinary(FAST, Flag.MOVES)
                .inDatabases(NamedDatabases.at(2))
                .runs(KeyCommands::move);
        group.read("object|encoding", 3, "key")
                .keys(KeyPositions.SECOND, ANY)
                .ordinary()
                .runs(KeyCommands::encoding);
        group.read("object|refcount", 3, "key")
                .keys(KeyPositions.SECOND, ANY)
                .ordinary()
                .runs(KeyCommands::refcount);
    }

    private static void countKeys(Call call, Predicate<Item> action) {
        long count = 0;
        for (int i = 1; i < call.count(); i++) {
            count += action.test(call.header(i)) ? 1 : 0;
        }
        call.reply().integer(count);
    }

    private static boolean touch(Item item) {
        item.touch();
        return item.exists();
    }

    private static void rename(Call call) {
        rename(call, true);
        call.reply().ok();
    }

    private static boolean rename(Call call, boolean replaces) {
        Item source = call.item(1);
        if (!source.exists()) {
            throw CommandException.noSuchKey();
        }
        Item target = call.header(2);
        if (target.key().equals(source.key()) || (target.exists() && !replaces)) {
            return false;
        }
        target.moveFrom(source);
        source.notify('g', "rename_from");
        target.notify('g', "rename_to");
        return true;
    }

    private static void copy(Call call) {
        Database database = call.database();
        boolean replaces = false;
        for (int i = 3; i < call.count(); i++) {
            switch (call.keyword(i)) {
                case "REPLACE" -> replaces = true;
                case "DB" -> database = call.database(++i, Numbers.NOT_AN_INTEGER);
                default -> throw CommandException.syntax();
            }
        }
        if (database.index() != 0) {
            call.requireAllDatabases("Copying to another database");
        }
        Item source = call.item(1);
        Item target = other(source, database, call.argument(2));
        boolean copies = source.exists() && (replaces || !target.exists());
        if (copies) {
            target.copyFrom(source);
            target.notify('g', "copy_to");
        }
        call.reply().integer(copies);
    }

    private static void move(Call call) {
        call.requireAllDatabases("MOVE");
        Database database = call.database(2, Numbers.NOT_AN_INTEGER);
        Item source = call.item(1);
        Item target = other(source, database, source.name());
        boolean moves = source.exists() && !target.exists();
        if (moves) {
            target.moveFrom(source);
            source.notify('g', "move_from");
            target.notify('g', "move_to");
        }
        call.reply().integer(moves);
    }

    private static Item other(Item source, Database database, byte[] name) {
        if (source.key().equals(new Key(database.index(), name))) {
            throw new CommandException("ERR source and destination objects are the same");
        }
        return database.header(name);
    }

    /** Reports the Redis encoding that is closest to the stored one. */
    private static void encoding(Call call) {
        Item item = call.item(2);
        String encoding =
                switch (item.type()) {
                    case NONE -> null;
                    case STRING ->
                            Numbers.isInteger(item.body())
                                    ? "int"
                                    : item.size() <= EMBEDDED_BYTES_MAX ? "embstr" : "raw";
                    case LIST -> "quicklist";
                    case HASH, SET ->
                            item.isInline() || FieldOrder.exists(item) ? "listpack" : "hashtable";
                    case ZSET -> item.isInline() ? "listpack" : "skiplist";
                    case STREAM -> "stream";
                    case JSON -> "raw";
                };
        call.reply().bulk(encoding == null ? null : Text.bytes(encoding));
    }

    private static void refcount(Call call) {
        if (call.header(2).exists()) {
            call.reply().integer(1);
        } else {
            call.reply().nil();
        }
    }
}
