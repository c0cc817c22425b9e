package dev.logkv.cli.migrate.report;

import dev.logkv.cli.console.KeyText;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The subject of a reported problem: a key, database, bucket, bucket entry or the whole source. */
@SuppressWarnings("ArrayRecordComponent") // compared by digest
public record Subject(@Nullable Integer database, byte @Nullable [] bucket, byte @Nullable [] key) {

    public static final Subject SOURCE = new Subject(null, null, null);

    private static final int SHOWN_BYTES_MAX = 256;

    /** Matches quotes, invisible characters, text direction marks and line separators. */
    private static final Pattern MISLEADING = Pattern.compile("['\\p{Cf}\\p{Zl}\\p{Zp}]");

    public static Subject database(int index) {
        return new Subject(index, null, null);
    }

    public static Subject key(int database, byte[] key) {
        return new Subject(database, null, key);
    }

    public static Subject bucket(byte[] name) {
        return new Subject(null, name, null);
    }

    public static Subject entry(byte[] bucket, byte[] key) {
        return new Subject(null, bucket, key);
    }

    public static String quote(byte[] name) {
        return "'" + show(name) + "'";
    }

    /** Returns a name in a form that is safe for a terminal. A long one is cut. */
    public static String show(byte[] name) {
        String text =
                KeyText.show(Arrays.copyOf(name, Math.min(name.length, SHOWN_BYTES_MAX)), false);
        HexFormat escapes = HexFormat.of().withPrefix("\\\\x");
        return MISLEADING
                        .matcher(text)
                        .replaceAll(
                                c -> escapes.formatHex(c.group().getBytes(StandardCharsets.UTF_8)))
                + (name.length > SHOWN_BYTES_MAX ? "..." : "");
    }

    /** Returns a fixed-size hash that identifies this subject. */
    UUID digest() {
        byte[] place = (place() + (key == null ? "" : "/")).getBytes(StandardCharsets.UTF_8);
        byte[] name = key == null ? new byte[0] : key;
        return UUID.nameUUIDFromBytes(
                ByteBuffer.allocate(place.length + name.length).put(place).put(name).array());
    }

    private String place() {
        if (bucket != null) {
            return "bucket " + quote(bucket);
        }
        return database == null ? "the source" : "database " + database;
    }

    @Override
    public String toString() {
        return key == null ? place() : "key " + quote(key) + " of " + place();
    }
}
