package dev.logkv.cli.migrate.connect;

import dev.logkv.cli.migrate.report.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A RESP2 reply. If it is an error, all accessors but {@link #refusal} throw it.
 *
 * @param value bytes on the heap or mapped, a number, a list of values, a {@link Refusal}, or null
 */
public record Reply(@Nullable Object value) {

    public @Nullable Refusal refusal() {
        return value instanceof Refusal refusal ? refusal : null;
    }

    /** Throws the {@link Refusal} if this reply is an error. */
    public void check() {
        if (value instanceof Refusal refusal) {
            throw refusal;
        }
    }

    public boolean isNull() {
        check();
        return value == null;
    }

    public byte[] bytes() {
        return as(byte[].class);
    }

    public String text() {
        return value instanceof Long number
                ? number.toString()
                : new String(bytes(), StandardCharsets.UTF_8);
    }

    public long number() {
        return value instanceof Long number ? number : Long.parseLong(text());
    }

    public List<Reply> list() {
        List<?> elements = as(List.class);
        return elements.stream().map(Reply::new).toList();
    }

    public Reply at(int index) {
        return new Reply(as(List.class).get(index));
    }

    public List<byte[]> strings() {
        List<?> elements = as(List.class);
        return elements.stream().map(element -> new Reply(element).bytes()).toList();
    }

    /** Reads a list of alternating names and values. Null values are left out. */
    public Map<String, Reply> fields() {
        List<Reply> elements = list();
        Map<String, Reply> fields = new HashMap<>();
        for (int i = 0; i + 1 < elements.size(); i += 2) {
            if (!elements.get(i + 1).isNull()) {
                fields.put(elements.get(i).text(), elements.get(i + 1));
            }
        }
        return fields;
    }

    /** Returns a value of a list of alternating names and values. */
    public Reply field(String name) {
        return fields().getOrDefault(name, new Reply(null));
    }

    /** Reads the reply to {@code INFO}. */
    public Map<String, String> info() {
        return text().lines()
                .map(line -> line.split(":", 2))
                .filter(parts -> parts.length == 2)
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1], (a, _) -> a));
    }

    /** Reads the reply to {@code TIME} as epoch milliseconds. */
    public long millis() {
        return at(0).number() * 1000 + at(1).number() / 1000;
    }

    private <T> T as(Class<T> type) {
        check();
        if (!type.isInstance(value)) {
            throw new Refusal("a server's reply has an unexpected form");
        }
        return type.cast(value);
    }
}
