package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.logkv.LogKV;
import org.jspecify.annotations.Nullable;

/** Uses the store, and the annotations that the project inherits from it. */
public final class Main {

    public static void main(String[] arguments) {
        try (LogKV db = LogKV.inMemory()) {
            db.put("door".getBytes(UTF_8), "open".getBytes(UTF_8));
            System.out.println(lookup(db, "door") + ", " + lookup(db, "window"));
        }
    }

    private static @Nullable String lookup(LogKV db, String key) {
        byte[] value = db.get(key.getBytes(UTF_8));
        return value == null ? null : new String(value, UTF_8);
    }
}
