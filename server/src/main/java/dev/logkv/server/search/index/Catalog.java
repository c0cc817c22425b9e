package dev.logkv.server.search.index;

import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.IndexDefinition;
import dev.logkv.server.keyspace.Indexes;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Keyspace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The indexes of one database. Immutable. */
public final class Catalog implements Indexes.Maintainer {
    private final List<Index> all;

    public Catalog(Keyspace keyspace, List<IndexDefinition> definitions) {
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

    /** Returns the index that has a name or an alias, or null. */
    public static @Nullable Index find(Database database, String name) {
        for (Index index : of(database)) {
            if (index.definition().name().equals(name)
                    || index.definition().aliases().contains(name)) {
                return index;
            }
        }
        return null;
    }

    /** Returns whether any database has an index that has keys to index or vectors to encode. */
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
                Runnable step = index.nextStep(database);
                if (step != null) {
                    return step;
                }
            }
        }
        return null;
    }
}
