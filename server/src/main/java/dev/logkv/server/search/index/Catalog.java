package dev.logkv.server.search.index;

import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Indexes;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Keyspace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The indexes of one database. Immutable. */
public final class Catalog implements Indexes.Maintainer {
    private final List<Index> all;

    public Catalog(Keyspace keyspace, List<Indexes.Definition> definitions) {
        all =
                definitions.stream()
                        .map(each -> new Index(each, SchemaParser.parse(keyspace, each.words())))
                        .toList();
    }

    /** Returns the indexes of a database, in the order of their names. */
    public static List<Index> of(Database database) {
        return database.keyspace().indexes().of(database.index()) instanceof Catalog catalog
                ? catalog.all
                : List.of();
    }

    /** Returns whether any database has an index that is not built. */
    public static boolean hasBuilds(Keyspace keyspace) {
        return nextBuild(keyspace) != null;
    }

    /** Takes one step of a build, if there is one. */
    public static void buildSome(Keyspace keyspace) {
        Runnable step = nextBuild(keyspace);
        if (step != null) {
            step.run();
        }
    }

    @Override
    public void update(Item item) {
        for (Index index : all) {
            if (index.schema().covers(item.name())) {
                index.update(item);
            }
        }
    }

    private static @Nullable Runnable nextBuild(Keyspace keyspace) {
        for (int number = 0; number < keyspace.databaseCount(); number++) {
            Database database = keyspace.database(number);
            for (Index index : of(database)) {
                if (!index.definition().isBuilt()) {
                    return () -> index.continueBuild(database);
                }
            }
        }
        return null;
    }
}
