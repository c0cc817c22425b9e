package dev.logkv.server.rdb;

import dev.logkv.server.resp.Text;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.stream.Stream;

/**
 * The definition of a search index in an RDB file. Each character of its texts is one byte.
 *
 * @param words the arguments of {@code FT.CREATE} after the name
 */
public record RdbIndex(int database, String name, List<String> words, List<String> aliases) {
    /** The name of the file's properties that hold the indexes of LogKV. */
    static final String PROPERTY = "logkv-index";

    static RdbIndex read(RdbInput input) {
        long database = input.length();
        RdbException.require(database >>> 31 == 0, "a database's number is out of range");
        return new RdbIndex((int) database, Text.of(input.string()), texts(input), texts(input));
    }

    byte[] encode() {
        var bytes = new ByteArrayOutputStream();
        var out = new PayloadWriter(bytes::writeBytes);
        out.length(database);
        out.string(Text.bytes(name));
        for (List<String> texts : List.of(words, aliases)) {
            out.length(texts.size());
            texts.forEach(text -> out.string(Text.bytes(text)));
        }
        return bytes.toByteArray();
    }

    private static List<String> texts(RdbInput input) {
        long count = input.count();
        input.hold(64 * count);
        return Stream.generate(() -> Text.of(input.string())).limit(count).toList();
    }
}
