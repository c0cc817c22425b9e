package dev.logkv.cli.record;

import dev.logkv.cli.console.KeyText;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HexFormat;
import java.util.function.BiPredicate;
import tools.jackson.core.JsonGenerator;

/** Writes records as JSON lines. {@link JsonlRecords} reads them. */
public final class JsonlRecordWriter implements RecordWriter {

    private final OutputStream out;
    private final BiPredicate<byte[], byte[]> needsHex;

    /** Creates a writer, which takes ownership of the stream. */
    public JsonlRecordWriter(OutputStream out) {
        this(out, (_, _) -> false);
    }

    /**
     * Creates a writer that uses hexadecimal for records that match {@code needsHex}, even for
     * text.
     */
    public JsonlRecordWriter(OutputStream out, BiPredicate<byte[], byte[]> needsHex) {
        this.needsHex = needsHex;
        this.out = new BufferedOutputStream(out, 64 << 10);
    }

    @Override
    public void write(byte[] key, byte[] value) throws IOException {
        boolean isHex = needsHex.test(key, value);
        try (JsonGenerator json = Json.generator(out)) {
            json.writeStartObject();
            member(json, JsonlRecords.KEY, key, isHex);
            member(json, JsonlRecords.VALUE, value, isHex);
            json.writeEndObject();
        }
        out.write('\n');
    }

    private static void member(JsonGenerator json, String name, byte[] bytes, boolean isHex) {
        String text = isHex ? null : KeyText.utf8(bytes);
        if (text != null) {
            json.writeStringProperty(name, text);
        } else {
            json.writeStringProperty(name + BytesName.SNAKE_HEX, HexFormat.of().formatHex(bytes));
        }
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
