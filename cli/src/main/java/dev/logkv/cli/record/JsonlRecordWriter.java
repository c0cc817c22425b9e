package dev.logkv.cli.record;

import dev.logkv.cli.console.KeyText;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HexFormat;
import tools.jackson.core.JsonGenerator;

/** Writes records as JSON lines. {@link JsonlRecords} reads them. */
public final class JsonlRecordWriter implements RecordWriter {

    private final OutputStream out;
    private final boolean isHex;

    /** Creates a writer, which takes ownership of the stream. */
    public JsonlRecordWriter(OutputStream out) {
        this(out, false);
    }

    /** Creates a writer that, with {@code isHex}, writes text in hexadecimal too. */
    public JsonlRecordWriter(OutputStream out, boolean isHex) {
        this.isHex = isHex;
        this.out = new BufferedOutputStream(out, 64 << 10);
    }

    @Override
    public void write(byte[] key, byte[] value) throws IOException {
        try (JsonGenerator json = Json.generator(out)) {
            json.writeStartObject();
            member(json, JsonlRecords.KEY, key);
            member(json, JsonlRecords.VALUE, value);
            json.writeEndObject();
        }
        out.write('\n');
    }

    private void member(JsonGenerator json, String name, byte[] bytes) {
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
