package dev.logkv.server.type.generic;

import static dev.logkv.server.command.Flag.FAST;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Category;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.FlushLog;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.NamedDatabases;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Route;
import dev.logkv.server.command.Rows;
import dev.logkv.server.command.ScanOptions;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Glob;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The commands on a whole database. */
final class DatabaseCommands {
    private DatabaseCommands() {}

    static void declare(CommandTable table, Receiver<FlushLog> flushLog) {
        Rows group = table.group(Group.GENERIC);
        group.read("scan", -2, "cursor [MATCH pattern] [COUNT count] [TYPE type]")
                .allKeys()
                .ordinary()
                .routed(Route.BY_CURSOR)
                .runs(DatabaseCommands::scan);
        group.read("keys", 2, "pattern")
                .allKeys()
                .dangerous(Flag.JOINS_REPLIES)
                .runs(DatabaseCommands::keys);
        group.read("randomkey", 1, "")
                .allKeys()
                .ordinary()
                .runs(call -> call.reply().bulk(call.database().randomKey()));
        group = table.group(Group.SERVER);
        group.read("dbsize", 1, "")
                .allKeys()
                .ordinary(FAST)
                .about(Category.KEYSPACE)
                .runs(call -> call.reply().integer(call.database().counts().keys()));
        group.write("flushdb", -1, "[ASYNC | SYNC]")
                .allKeys()
                .dangerous()
                .about(Category.KEYSPACE)
                .runs(flushLog, (log, call) -> flush(call, log, call.database().index(), 1));
        group.write("flushall", -1, "[ASYNC | SYNC]")
                .allKeys()
                .dangerous()
                .about(Category.KEYSPACE)
                .inDatabases(NamedDatabases.ALL)
                .runs(
                        flushLog,
                        (log, call) -> flush(call, log, 0, call.keyspace().databaseCount()));
        group.write("swapdb", 3, "index1 index2")
                .noKeys()
                .dangerous(FAST)
                .about(Category.KEYSPACE)
                .inDatabases(NamedDatabases.at(1, 2))
                .runs(DatabaseCommands::swap);
    }

    private static void scan(Call call) {
        long cursor = ScanOptions.cursor(call, 1);
        ScanOptions options = ScanOptions.parse(call, 2, ScanOptions.Extra.TYPE);
        ScanOptions.replyPage(call.reply(), page -> scan(call, cursor, options, page));
    }

    /**
     * Passes one page of key names to {@code page}, and returns the next cursor, which may point
     * into another shard.
     */
    private static long scan(Call call, long cursor, ScanOptions options, Consumer<byte[]> page) {
        Database database = call.database();
        String type = options.type();
        long next =
                type == null
                        ? database.scanNames(cursor, options.count(), options::matches, page)
                        : database.scan(
                                cursor,
                                options.count(),
                                options::matches,
                                item -> {
                                    if (type.equalsIgnoreCase(item.type().label())) {
                                        page.accept(item.name());
                                    }
                                });
        return next == 0 && Database.isCursor(cursor)
                ? Database.cursorOf(call.caller().nextScanSlot())
                : next;
    }

    private static void keys(Call call) {
        byte[] pattern = call.argument(1);
        Predicate<byte[]> wanted = name -> Glob.matches(pattern, name);
        call.reply()
                .countedBulks(
                        names -> call.database().scanNames(0, Long.MAX_VALUE, wanted, names),
                        call.reply()::array);
    }

    private static void flush(Call call, FlushLog log, int first, int count) {
        if (call.count() > 2
                || (call.count() == 2 && !Set.of("ASYNC", "SYNC").contains(call.keyword(1)))) {
            throw CommandException.syntax();
        }
        for (int index = first; index < first + count; index++) {
            call.keyspace().database(index).flush();
        }
        log.add(
                call,
                call.keyword(0).equals("FLUSHALL") ? "FLUSHALL" : "FLUSHDB of database " + first);
        call.reply().ok();
    }

    private static void swap(Call call) {
        call.requireAllDatabases("SWAPDB");
        String firstInvalid = "ERR invalid first DB index";
        String secondInvalid = "ERR invalid second DB index";
        call.integer(1, Integer.MIN_VALUE, Integer.MAX_VALUE, firstInvalid);
        int second = call.database(2, secondInvalid).index();
        int first = call.database(1, firstInvalid).index();
        if (first != second) {
            call.keyspace().swap(first, second);
        }
        call.reply().ok();
    }
}
