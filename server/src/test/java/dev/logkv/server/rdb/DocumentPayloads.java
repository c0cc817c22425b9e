package dev.logkv.server.rdb;

import java.io.ByteArrayOutputStream;
import java.util.HexFormat;

/** Builds the payloads of JSON documents, as docs/format/rdb.md describes them. */
public final class DocumentPayloads {
    private DocumentPayloads() {}

    /** Returns a payload with a string field, and then further fields in hexadecimal. */
    public static byte[] of(int version, byte[] content, String furtherFields) {
        var bytes = new ByteArrayOutputStream();
        var out = new PayloadWriter(bytes::writeBytes);
        out.begin(Codes.MODULE, Codes.REDIS_7_4);
        out.raw(hex("8145e25238df912c" + HexFormat.of().toHexDigits((byte) version) + "05"));
        out.string(content);
        out.raw(hex(furtherFields + "00"));
        out.finish();
        return bytes.toByteArray();
    }

    /** Parses hexadecimal digits, which may have spaces between them. */
    public static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }
}
