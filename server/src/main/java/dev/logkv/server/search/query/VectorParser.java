package dev.logkv.server.search.query;

import dev.logkv.server.search.index.Arguments;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses one {@code KNN} or {@code VECTOR_RANGE} clause, with its attributes. */
final class VectorParser {
    private static final int NEAREST_MAX = 1_000_000;

    /** The attributes that only tune an approximate search. */
    private static final Set<String> HINTS =
            Set.of("EF_RUNTIME", "EPSILON", "HYBRID_POLICY", "BATCH_SIZE");

    private final Scanner in;
    private @Nullable String alias;

    VectorParser(Scanner in) {
        this.in = in;
    }

    /** Parses what follows the arrow after a filter. */
    Query nearest(Query filter) {
        in.expect("[");
        in.expect("KNN");
        int count = Arguments.parseCount(in.value(), "the count of KNN", NEAREST_MAX);
        in.expect("@");
        String field = in.word();
        String vector = vector();
        while (!in.accept("]")) {
            attribute(in.word(), "AS");
        }
        return new Query.Nearest(filter, target(field, vector), count);
    }

    /** Parses what follows the keyword of a range. */
    Query within(String field) {
        double radius = in.number(in.value());
        String vector = vector();
        in.expect("]");
        return new Query.Within(target(field, vector), radius);
    }

    private String vector() {
        in.expect("$");
        return in.parameter();
    }

    /** Reads any attributes after the clause. */
    private Query.Target target(String field, String vector) {
        if (in.acceptBefore("=>", '{')) {
            in.attributes(name -> attribute(name, "YIELD_DISTANCE_AS"));
        }
        return new Query.Target(field, vector, alias == null ? "__" + field + "_score" : alias);
    }

    private void attribute(String name, String aliasKeyword) {
        String value = in.value();
        if (value.isEmpty()) {
            throw in.error("expected the value of " + Arguments.quote(name));
        } else if (name.equalsIgnoreCase(aliasKeyword)) {
            alias = value;
        } else if (!HINTS.contains(name.toUpperCase(Locale.ROOT))) {
            throw Arguments.unsupported("the attribute " + Arguments.quote(name));
        }
    }
}
