package dev.logkv.server.command;

import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A set of commands that an ACL rule can name. All but {@link #BUCKET} are Redis's. */
public enum Category {
    KEYSPACE,
    READ,
    WRITE,
    SET,
    SORTEDSET,
    LIST,
    HASH,
    STRING,
    BITMAP,
    HYPERLOGLOG,
    GEO,
    STREAM,
    PUBSUB,
    ADMIN,
    FAST,
    SLOW,
    BLOCKING,
    DANGEROUS,
    CONNECTION,
    TRANSACTION,
    SCRIPTING,
    JSON,
    SEARCH,
    BUCKET;

    /** Returns the category with the given name, ignoring case, or null. */
    public static @Nullable Category named(String name) {
        return Stream.of(values())
                .filter(category -> category.label().equalsIgnoreCase(name))
                .findAny()
                .orElse(null);
    }

    /** Returns the name in lower case. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the default ACL categories of a group's commands. */
    static Set<Category> of(Group group) {
        return switch (group) {
            case CONNECTION -> Set.of(CONNECTION);
            case SERVER -> Set.of();
            case GENERIC -> Set.of(KEYSPACE);
            case STRING -> Set.of(STRING);
            case BITMAP -> Set.of(BITMAP);
            case HYPERLOGLOG -> Set.of(HYPERLOGLOG);
            case HASH -> Set.of(HASH);
            case LIST -> Set.of(LIST);
            case SET -> Set.of(SET);
            case SORTED_SET -> Set.of(SORTEDSET);
            case GEO -> Set.of(GEO);
            case STREAM -> Set.of(STREAM);
            case JSON -> Set.of(JSON);
            case SEARCH -> Set.of(SEARCH);
            case TRANSACTIONS -> Set.of(TRANSACTION);
            case SCRIPTING -> Set.of(SCRIPTING);
            case PUBSUB -> Set.of(PUBSUB);
            case BUCKET -> Set.of(BUCKET);
        };
    }
}
