package dev.logkv.server.command;

import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.Text;
import java.util.stream.IntStream;

/** Finds the databases, other than the selected one, that a request uses, for ACL checks. */
@FunctionalInterface
public interface NamedDatabases {
    NamedDatabases NONE = _ -> IntStream.empty();
    NamedDatabases ALL = _ -> IntStream.range(0, Keyspace.DATABASES);

    /** Returns the database numbers. Invalid numbers are skipped; the handler rejects them. */
    IntStream of(byte[][] request);

    /** Returns a finder for database numbers at fixed positions, which every request must have. */
    static NamedDatabases at(int... positions) {
        return request -> parse(request, IntStream.of(positions));
    }

    /**
     * Returns a finder for database numbers that follow a keyword, as in {@code DB 3}.
     *
     * @param firstOption the first argument index at which the keyword may appear
     */
    static NamedDatabases after(String keyword, int firstOption) {
        return request ->
                parse(
                        request,
                        IntStream.range(firstOption + 1, request.length)
                                .filter(i ->
                                        Text.excerpt(request[i - 1]).equalsIgnoreCase(keyword)));
    }

    private static IntStream parse(byte[][] request, IntStream positions) {
        return positions
                .filter(i -> Numbers.isInteger(request[i]))
                .mapToLong(i -> Numbers.parseInteger(request[i], Numbers.NOT_AN_INTEGER))
                .filter(number -> number >= 0 && number < Keyspace.DATABASES)
                .mapToInt(Math::toIntExact);
    }
}
