package dev.logkv.server.search;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Permission;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.IndexDefinition;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.RequestParser;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Catalog;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Index;
import dev.logkv.server.search.index.Schema;
import dev.logkv.server.search.index.SchemaParser;
import dev.logkv.server.search.match.Effort;
import dev.logkv.server.search.match.IndexReader;
import dev.logkv.server.search.match.Matches;
import dev.logkv.server.spi.Postponed;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Declares the search commands, and runs those that define indexes. */
public final class IndexCommands {
    private static final String QUERY_OPTIONS =
            "[INKEYS count [key ...]] [INFIELDS count [field ...]] [SLOP count] [INORDER] [VERBATIM] [LANGUAGE language] [SCORER name] [TIMEOUT milliseconds] [PARAMS count name value [name value ...]] [DIALECT number]";

    private static final int WAIT_MILLIS_MAX = 60_000;

    private IndexCommands() {}

    public static void declare(CommandTable table, Searches searches) {
        Rows group = table.group(Group.SEARCH);
        group.grow(
                        "ft.create",
                        -5,
                        "index [ON <HASH | JSON>] [PREFIX count [prefix ...]] [SCORE score] [LANGUAGE language] [STOPWORDS count [word ...]] [SKIPINITIALSCAN] SCHEMA field [field ...]")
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
                .runs(call -> drop(call, searches));
        group.grow("ft.aliasadd", 3, "alias index")
                .allKeys()
                .ordinary()
                .runs(call -> AliasCommands.set(call, false));
        group.grow("ft.aliasupdate", 3, "alias index")
                .allKeys()
                .ordinary()
                .runs(call -> AliasCommands.set(call, true));
        group.write("ft.aliasdel", 2, "alias").allKeys().ordinary().runs(AliasCommands::delete);
        group.read("ft.aliaslist", 2, "index").allKeys().ordinary().runs(AliasCommands::list);
        group.read("ft._list", 1, "")
                .allKeys()
                .ordinary(Flag.JOINS_REPLIES)
                .runs(IndexCommands::list);
        group.read("ft.info", 2, "index")
                .allKeys()
                .ordinary()
                .runs(call -> IndexInfo.write(call, readable(call, 1), searches.cursors()));
        group.read("ft.tagvals", 3, "index field")
                .allKeys()
                .ordinary()
                .runs(IndexCommands::tagValues);
        group.read(
                        "ft.search",
                        -3,
                        "index query [NOCONTENT] [WITHSCORES] [WITHPAYLOADS] [HIGHLIGHT [FIELDS count [field ...]] [TAGS open close]] [SUMMARIZE [FIELDS count [field ...]] [FRAGS count] [LEN count] [SEPARATOR text]] [FILTER field min max] [GEOFILTER field longitude latitude radius <M | KM | MI | FT>] [RETURN count [field ...]] [SORTBY field [ASC | DESC]] [LIMIT offset count] "
                                + QUERY_OPTIONS)
                .allKeys()
                .ordinary()
                .runs(call -> new SearchCommand(call, searches).run());
        group.read(
                        "ft.aggregate",
                        -3,
                        "index query [LOAD count [field ...]] [GROUPBY count [field ...] [REDUCE function count [field] [AS name] ...]] [SORTBY count [field ...] [MAX count]] [APPLY expression [AS name]] [FILTER expression] [LIMIT offset count] [ADDSCORES] [WITHCOUNT] [WITHCURSOR [COUNT count] [MAXIDLE milliseconds]] "
                                + QUERY_OPTIONS)
                .allKeys()
                .ordinary()
                .runs(call -> new AggregateCommand(call, searches).run());
        group.read("ft.explain", -3, "index query " + QUERY_OPTIONS)
                .allKeys()
                .ordinary()
                .runs(call -> new SearchCommand(call, searches).explain());
        group.read("ft.mget", -3, "index name [name ...]")
                .allKeys()
                .ordinary()
                .runs(DocumentCommands::get);
        group.write("ft.del", -3, "index name [DD]")
                .allKeys()
                .ordinary()
                .runs(DocumentCommands::delete);
        var cursors = new CursorCommands(searches.cursors());
        group.read("ft.cursor|read", -4, "index cursor [COUNT count]")
                .allKeys()
                .ordinary()
                .runs(cursors::read);
        group.read("ft.cursor|del", 4, "index cursor").allKeys().ordinary().runs(cursors::delete);
    }

    /** Returns the index that an argument names, if the client may read all its keys. */
    static Index readable(Call call, int position) {
        Index index = find(call, position);
        if (index == null) {
            throw new CommandException(Text.excerpt(call.argument(position)) + ": no such index");
        }
        authorize(call, index.schema(), Permission.READ);
        return index;
    }

    /**
     * Makes the client wait while an index lacks some keys, or their entries for a field that is
     * needed. It waits for at most a timeout, unless that is 0.
     */
    static void awaitBuild(Index index, Predicate<Field> isNeeded, long timeoutMillis) {
        int built = index.definition().builtFields();
        if (!index.definition().isBuilt()
                && (built == 0
                        || index.schema().fields().stream().skip(built).anyMatch(isNeeded))) {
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
        if (find(call, 1) != null) {
            throw new CommandException("Index already exists");
        }
        List<String> words = words(call, 2);
        Schema schema = SchemaParser.parse(call.keyspace(), words);
        var definition =
                IndexDefinition.of(
                        Text.of(call.argument(1)),
                        call.keyspace().indexes().newId(call.database().index()),
                        words);
        define(
                call,
                new Index(
                        schema.skipsScan()
                                ? definition.withBuiltFields(IndexDefinition.ALL)
                                : definition,
                        schema));
    }

    private static void alter(Call call) {
        Index index = readable(call, 1);
        IndexDefinition old = index.definition();
        if (!call.keyword(2).equals("SCHEMA") || !call.keyword(3).equals("ADD")) {
            throw Arguments.unsupported("FT.ALTER " + call.keyword(2) + " " + call.keyword(3));
        }
        List<String> added = words(call, 4);
        // The first word must begin a field, and not change the last one.
        List<Field> fields = index.schema().fields();
        List<String> words = Stream.concat(old.words().stream(), added.stream()).toList();
        Schema schema = SchemaParser.parse(call.keyspace(), words);
        List<Field> extended = schema.fields();
        if (extended.size() == fields.size()
                || !extended.get(fields.size()).identifier().equals(added.getFirst())) {
            throw new CommandException(
                    "ERR SCHEMA ADD needs a field, not " + Arguments.quote(added.getFirst()));
        }
        // Until a cluster's nodes are all upgraded, a definition cannot say which fields are built.
        int built =
                call.keyspace().allowsLayout(Layout.EXTENDED_SEARCH_VERSION)
                        ? Math.min(old.builtFields(), fields.size())
                        : 0;
        define(call, new Index(old.withWords(words).withBuiltFields(built), schema));
    }

    private static void define(Call call, Index index) {
        authorize(call, index.schema(), Permission.READ_WRITE);
        index.define(call.database());
        call.reply().ok();
    }

    private static void drop(Call call, Searches searches) {
        boolean deletesKeys = call.count() == 3 && call.keyword(2).equals("DD");
        // redis-py sends an empty argument in place of DD.
        if (call.count() > 3
                || (call.count() == 3 && !deletesKeys && call.argument(2).length > 0)) {
            throw CommandException.syntax();
        }
        // Between two steps, another client may give the name to another index.
        Long begun = searches.drops().get(call.request());
        Index index =
                begun == null
                        ? find(call, 1)
                        : Catalog.of(call.database()).stream()
                                .filter(other -> other.definition().id() == begun)
                                .findAny()
                                .orElse(null);
        if (index == null && begun == null) {
            throw new CommandException("Unknown Index name");
        } else if (index == null) {
            call.reply().ok();
            return;
        }
        authorize(call, index.schema(), Permission.READ_WRITE);
        if (deletesKeys) {
            awaitBuild(index, _ -> false, 0);
        }
        if (deletesKeys
                && call.caller().mayContinueLater()
                && index.dropSomeKeys(call.database())) {
            call.continueLater();
            call.defer(() -> searches.drops().put(call.request(), index.definition().id()));
        } else {
            index.drop(call.database(), deletesKeys);
            call.defer(() -> searches.cursors().removeAll(index.definition().id()));
        }
        call.reply().ok();
    }

    private static void tagValues(Call call) {
        Index index = readable(call, 1);
        String name = Text.of(call.argument(2));
        awaitBuild(index, field -> field.name().equals(name), 0);
        try (var reader = new IndexReader(call.database(), index, new Effort(call.reply(), 0))) {
            call.reply()
                    .countedBulks(
                            sink ->
                                    Matches.forEachTag(
                                            reader, name, tag -> sink.accept(Text.bytes(tag))),
                            call.reply()::set);
        }
    }

    private static void list(Call call) {
        call.reply()
                .bulks(
                        Catalog.of(call.database()).stream()
                                .map(index -> Text.bytes(index.definition().name()))
                                .toList());
    }

    /** Returns the index whose name or alias an argument is, or null. */
    static @Nullable Index find(Call call, int position) {
        return Catalog.find(call.database(), Text.of(call.argument(position)));
    }

    static void authorize(Call call, Schema schema, Permission needed) {
        for (String prefix : schema.prefixes()) {
            if (!call.caller()
                    .mayUseKeys(call.command(), call.request(), Text.bytes(prefix), needed)) {
                throw new CommandException(
                        "NOPERM this user has no permission for all keys that the index covers");
            }
        }
    }
}
