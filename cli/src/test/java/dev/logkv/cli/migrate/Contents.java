package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * All that the masters of a deployment hold. It shares no code with the command's verification, and
 * reads whole values, with other commands where there are any.
 */
record Contents(Map<String, List<Object>> values) {
    static final long DAY_MILLIS = 86_400_000;

    /** Reads the function libraries and the first databases, and then selects database 0. */
    static Contents of(List<Server> masters, int databases) {
        Map<String, List<Object>> values = new HashMap<>();
        for (Server master : masters) {
            for (int database = databases - 1; database >= 0; database--) {
                for (String key : master.run("SELECT " + database).keys()) {
                    values.put(database + "/" + key, value(master, key));
                }
            }
            for (Object library : (List<?>) master.call("FUNCTION", "LIST", "WITHCODE")) {
                Map<Object, Object> fields = Server.pairs(library);
                values.put("" + fields.get("library_name"), List.of(fields.get("library_code")));
            }
        }
        return new Contents(values);
    }

    void assertEqualTo(Contents expected, String description) {
        assertThat(values.keySet()).as(description).isEqualTo(expected.values.keySet());
        expected.values.forEach((key, value) ->
                assertThat(values.get(key)).as("%s: %s", description, key).isEqualTo(value));
    }

    private static List<Object> value(Server server, String key) {
        List<Object> value = new ArrayList<>(server.dump(key));
        if (value.getFirst().equals("stream")) {
            value.addAll(stream(server, key));
        } else if (value.getFirst().equals("hash")) {
            value.add(fieldDeadlines(server, key));
        } else if (value.getLast() instanceof String text && text.startsWith("HYLL")) {
            // Counting updates the cardinality that is cached in bytes 8 to 15.
            value.set(value.size() - 1, text.substring(0, 8) + text.substring(16));
            value.add((Long) server.call("PFCOUNT", key));
        }
        return value;
    }

    private static Map<Object, Long> fieldDeadlines(Server server, String key) {
        if (!server.hasFieldDeadlines()) {
            return Map.of();
        }
        List<?> fields = (List<?>) server.call("HKEYS", key);
        Stream<Object> command = Stream.of("HPEXPIRETIME", key, "FIELDS", fields.size());
        List<?> times = (List<?>) server.call(Stream.concat(command, fields.stream()).toArray());
        Map<Object, Long> deadlines = new HashMap<>();
        for (int i = 0; i < fields.size(); i++) {
            deadlines.put(fields.get(i), (Long) times.get(i));
        }
        return deadlines;
    }

    private static List<Object> stream(Server server, String key) {
        Object info = server.call("XINFO", "STREAM", key, "FULL", "COUNT", 0);
        List<Object> parts =
                pick(info, "last-generated-id", "max-deleted-entry-id", "entries-added", "entries");
        Map<Object, Object> groups = new HashMap<>(); // servers order long names differently
        for (Object group : list(info, "groups")) {
            List<Object> state = pick(group, "name", "last-delivered-id", "entries-read");
            list(group, "consumers").forEach(one -> state.add(pick(one, "name", "pel-count")));
            for (Object pending : list(group, "pending")) {
                List<Object> fields = new ArrayList<>((List<?>) pending);
                // The time of delivery is computed from an idle time, and so is not exact.
                fields.set(2, (Long) fields.get(2) / DAY_MILLIS);
                state.add(fields);
            }
            groups.put(state.getFirst(), state);
        }
        parts.add(groups);
        return parts;
    }

    private static List<?> list(Object reply, String name) {
        return (List<?>) Server.pairs(reply).get(name);
    }

    private static List<Object> pick(Object reply, String... names) {
        Map<Object, Object> fields = Server.pairs(reply);
        assertThat(fields).containsKeys((Object[]) names);
        return new ArrayList<>(Stream.of(names).map(fields::get).toList());
    }
}
