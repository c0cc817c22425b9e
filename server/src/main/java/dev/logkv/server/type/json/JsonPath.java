package dev.logkv.server.type.json;

import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Keyspace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** A parsed path, with which a search index reads documents. Immutable. */
public final class JsonPath {
    private final Path path;

    private JsonPath(Path path) {
        this.path = path;
    }

    /**
     * Parses a path.
     *
     * @throws CommandException if it is not valid
     */
    public static JsonPath parse(Keyspace keyspace, byte[] source) {
        return new JsonPath(PathParser.parseBriefly(source, new Work(keyspace)));
    }

    /** Returns the content of a JSON string. */
    public static byte[] unquote(byte[] string) {
        return Strings.unquote(string);
    }

    /** Passes the elements of a compact JSON array to a visitor, each as JSON text. */
    public static void forEachElement(Keyspace keyspace, byte[] array, Consumer<byte[]> visitor) {
        var work = new Work(keyspace);
        work.open(array.length);
        var text = new JsonText(array, work);
        for (Place child = text.first(Place.ROOT); child != null; child = text.next(child)) {
            visitor.accept(text.bytes(child));
        }
    }

    /**
     * Returns the JSON text of the first matches in a document, and reserves their memory. Each
     * one's size is passed to {@code onSize} before it is copied.
     */
    public List<byte[]> matches(Item document, int countMax, IntConsumer onSize) {
        var work = new Work(document.keyspace());
        JsonText text = JsonValue.open(document, work);
        var matches = new ArrayList<byte[]>(1);
        var _ =
                new Search(text, path.rootOperands())
                        .anyMatch(
                                path.steps(),
                                Place.ROOT,
                                match -> {
                                    int size = text.end(match) - match.value();
                                    onSize.accept(size);
                                    work.reserve((long) Place.BYTES + size);
                                    matches.add(text.bytes(match));
                                    return matches.size() >= countMax;
                                });
        return matches;
    }
}
