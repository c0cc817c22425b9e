package dev.logkv.server.search;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Permission;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Indexes;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.RequestParser;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Catalog;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Index;
import dev.logkv.server.search.index.IndexStore;
import dev.logkv.server.search.index.Schema;
import dev.logkv.server.search.index.SchemaParser;
import dev.logkv.server.spi.Postponed;
import dev.logkv.server.type.KeyChanges;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Declares the search commands, and runs those that define indexes. */
public final class IndexCommands {
    private static final String QUERY_OPTIONS =
            "[VERBATIM] [LANGUAGE language] [SCORER name] [TIMEOUT milliseconds] [PARAMS count name value [name value ...]] [DIALECT number]";

    private static final int WAIT_MILLIS_MAX = 60_000;

    private IndexCommands() {}

    public static void declare(CommandTable table) {
        Rows group = table.group(Group.SEARCH);
        group.grow(
                        "ft.create",
                        -5,
                        "index [ON <HASH | JSON>] [PREFIX count [prefix ...]] [SCORE score] [LANGUAGE language] [STOPWORDS count [word ...]] SCHEMA field [field ...]")
                .allKeys()
                .ordinary()
                .runs(IndexCommands::create);
        group.grow("ft.alter", -6, "index SCHEMA ADD field [field ...]")
                .allKeys()
                .ordinary()
                .runs(IndexCommands::alter);
        group.write("ft.dropindex", -2, "index [DD]")
                .allKeys()
                .dangerous()
                .runs(IndexCommands::drop);
        group.read("ft._list", 1, "")
                .allKeys()
                .ordinary(Flag.JOINS_REPLIES)
                .runs(IndexCommands::list);
        group.read("ft.info", 2, "index")
                .allKeys()
                .ordinary()
                .runs(call -> IndexInfo.write(call, readable(call)));
        group.read(
                        "ft.search",
                        -3,
                        "index query [NOCONTENT] [WITHSCORES] [RETURN count [field ...]] [SORTBY field [ASC | DESC]] [LIMIT offset count] "
                                + QUERY_OPTIONS)
                .allKeys()
                .ordinary()
                .runs(call -> new SearchCommand(call).run());
        group.read(
                        "ft.aggregate",
                        -3,
                        "index query [LOAD count [field ...]] [GROUPBY count [field ...] [REDUCE function count [field] [AS name] ...]] [SORTBY count [field ...] [MAX count]] [FILTER expression] [LIMIT offset count] "
                                + QUERY_OPTIONS)
                .allKeys()
                .ordinary()
                .runs(call -> new AggregateCommand(call).run());
    }

    /** Returns the index that the first argument names, if the client may read all its keys. */
    static Index readable(Call call) {
        Index index = find(call);
        if (index == null) {
            throw new CommandException(Text.excerpt(call.argument(1)) + ": no such index");
        }
        authorize(call, index.schema(), Permission.READ);
        return index;
    }

    /**
     * Makes the client wait while an index lacks some keys, for at most a timeout unless that is 0.
     */
    static void awaitBuild(Index index, long timeoutMillis) {
        if (!index.definition().isBuilt()) {
            throw Postponed.forIndex(
                    Math.clamp(
                            timeoutMillis == 0 ? WAIT_MILLIS_MAX : timeoutMillis,
                            0,
                            WAIT_MILLIS_MAX),
                    new CommandException(
                            "ERR the index "
                                    + Arguments.quote(index.definition().name())
                                    + " is still being built; try again when FT.INFO has indexing 0"));
        }
    }

    /** Returns the arguments from a position on, and reserves the memory of their copies. */
    static List<String> words(Call call, int from) {
        call.reserve(RequestParser.heapBytes(call.request()));
        return call.arguments(from).stream().map(Text::of).toList();
    }

    private static void create(Call call) {
        if (call.keyspace().isPartial()) {
            throw new CommandException("ERR search indexes work only in a cluster with one shard");
        }
        if (find(call) != null) {
            throw new CommandException("Index already exists");
        }
        define(call, call.keyspace().indexes().newId(call.database().index()), words(call, 2));
    }

    private static void alter(Call call) {
        Indexes.Definition old = readable(call).definition();
        if (!call.keyword(2).equals("SCHEMA") || !call.keyword(3).equals("ADD")) {
            throw Arguments.unsupported("FT.ALTER " + call.keyword(2) + " " + call.keyword(3));
        }
        List<String> added = words(call, 4);
        // The first word must begin a field, and not change the last one.
        List<Field> fields = SchemaParser.parse(call.keyspace(), old.words()).fields();
        List<String> words = Stream.concat(old.words().stream(), added.stream()).toList();
        List<Field> extended = SchemaParser.parse(call.keyspace(), words).fields();
        if (extended.size() == fields.size()
                || !extended.get(fields.size()).identifier().equals(added.getFirst())) {
            throw new CommandException(
                    "ERR SCHEMA ADD needs a field, not " + Arguments.quote(added.getFirst()));
        }
        define(call, old.id(), words);
    }

    private static void define(Call call, long id, List<String> words) {
        Schema schema = SchemaParser.parse(call.keyspace(), words);
        authorize(call, schema, Permission.READ_WRITE);
        new Index(new Indexes.Definition(Text.of(call.argument(1)), id, false, words), schema)
                .beginBuild(call.database());
        call.reply().ok();
    }

    private static void drop(Call call) {
        boolean deletesKeys = call.count() == 3 && call.keyword(2).equals("DD");
        // redis-py sends an empty argument in place of DD.
        if (call.count() > 3
                || (call.count() == 3 && !deletesKeys && call.argument(2).length > 0)) {
            throw CommandException.syntax();
        }
        Index index = find(call);
        if (index == null) {
            throw new CommandException("Unknown Index name");
        }
        authorize(call, index.schema(), Permission.READ_WRITE);
        var store = new IndexStore(call.keyspace(), index);
        if (deletesKeys) {
            awaitBuild(index, 0);
        }
        call.keyspace().indexes().remove(call.database().index(), index.definition().name());
        if (deletesKeys) {
            store.forEachNumber(number ->
                    KeyChanges.delete(call.database().header(store.document(number).name())));
        }
        store.clear();
        call.reply().ok();
    }

    private static void list(Call call) {
        call.reply()
                .bulks(
                        Catalog.of(call.database()).stream()
                                .map(index -> Text.bytes(index.definition().name()))
                                .toList());
    }

    private static @Nullable Index find(Call call) {
        String name = Text.of(call.argument(1));
        for (Index index : Catalog.of(call.database())) {
            if (index.definition().name().equals(name)) {
                return index;
            }
        }
        return null;
    }

    private static void authorize(Call call, Schema schema, Permission needed) {
        for (String prefix : schema.prefixes()) {
            if (!call.caller()
                    .mayUseKeys(call.command(), call.request(), Text.bytes(prefix), needed)) {
                throw new CommandException(
                        "NOPERM this user has no permission for all keys that the index covers");
            }
        }
    }
}
