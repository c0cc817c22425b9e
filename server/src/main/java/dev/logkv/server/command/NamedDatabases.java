package dev.logkv.server.command;

import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.Text;
import java.util.stream.IntStream;

/**
 * Finds the databases that a request uses besides the selected one, which a user must be granted.
 */
@FunctionalInterface
public interface NamedDatabases {
    NamedDatabases NONE = _ -> IntStream.empty();
    NamedDatabases ALL = _ -> IntStream.range(0, Keyspace.DATABASES);

    /** Omits arguments that name no database; the handler refuses those. */
    IntStream of(byte[][] request);

    /** They are the arguments at fixed positions, which the arity guarantees. */
    static NamedDatabases at(int... positions) {
        return request -> parse(request, IntStream.of(positions));
    }

    /** They follow a keyword among the options, which start at a position. */
    static NamedDatabases after(String keyword, int firstOption) {
        return request ->
                parse(
                        request,
                        IntStream.range(firstOption + 1, request.length)
                                .filter(
                                        i ->
                                                Text.excerpt(request[i - 1])
                                                        .equalsIgnoreCase(keyword)));
    }

    private static IntStream parse(byte[][] request, IntStream positions) {
        return positions
                .filter(i -> Numbers.isInteger(request[i]))
                .mapToLong(i -> Numbers.parseInteger(request[i], Numbers.NOT_AN_INTEGER))
                .filter(number -> number >= 0 && number < Keyspace.DATABASES)
                .mapToInt(Math::toIntExact);
    }
}
