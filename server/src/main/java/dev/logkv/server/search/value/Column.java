package dev.logkv.server.search.value;

import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Kind;
import dev.logkv.server.search.index.Schema;
import dev.logkv.server.type.json.JsonPath;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A value that a command returns, sorts or groups by: a field of the schema, any other field of a
 * hash, a JSON path or a distance.
 *
 * @param source what the command calls it
 * @param name what the reply calls it
 * @param field the schema's field, or null
 * @param path null unless it is in a JSON document
 */
public record Column(String source, String name, @Nullable Field field, @Nullable JsonPath path) {
    public static Column of(Keyspace keyspace, Schema schema, String source, String name) {
        Field field = schema.field(source);
        JsonPath path =
                field != null
                        ? field.path()
                        : schema.type() == Type.JSON && source.startsWith("$")
                                ? JsonPath.parse(keyspace, Text.bytes(source))
                                : null;
        return new Column(source, name, field, path);
    }

    /** Parses the arguments of {@code RETURN} or {@code LOAD}. */
    public static List<Column> list(Keyspace keyspace, Schema schema, List<String> words) {
        var columns = new ArrayList<Column>();
        for (var arguments = new Arguments(words); arguments.hasNext(); ) {
            String source = withoutAt(arguments.next("a field"));
            columns.add(
                    of(
                            keyspace,
                            schema,
                            source,
                            arguments.accept("AS") ? arguments.next("AS") : source));
        }
        return columns;
    }

    /** Removes the {@code @} that may precede a name. */
    public static String withoutAt(String name) {
        return name.startsWith("@") ? name.substring(1) : name;
    }

    public boolean isNumeric() {
        return field != null && field.kind() instanceof Kind.Numeric;
    }

    /**
     * Returns whether Redis keeps a copy of the column in lower case, by which it sorts and groups.
     */
    boolean ignoresCase() {
        return field != null
                && field.path() == null
                && field.has(Field.Option.SORTABLE)
                && !field.has(Field.Option.UNF)
                && !field.has(Field.Option.CASESENSITIVE);
    }
}
