package dev.logkv.cli.rows;

import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.TextEncoding;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The content of a file as UTF-8, after any gzip decompression and transcoding.
 *
 * @param remarks the compression and any encoding other than UTF-8, for the import's summary
 */
record TextInput(InputStream utf8, List<String> remarks) {

    private static final List<String> EXAMPLES = List.of("windows-1252", "windows-1251");

    /**
     * Opens the text.
     *
     * @param encoding the encoding, or null to detect it
     * @param again a second stream over the same file for detection, or null if it can be read only
     *     once
     * @throws BadRecordException if the file is not text, or its encoding is ambiguous
     */
    static TextInput open(Beginning raw, @Nullable Charset encoding, @Nullable InputStream again)
            throws IOException, BadRecordException {
        var remarks = new ArrayList<String>();
        Beginning start = raw;
        InputStream whole = again;
        if (isGzip(start.bytes())) {
            remarks.add("gzip");
            start = Beginning.of(new GZIPInputStream(start.all(), 16 << 10));
            whole = again == null ? null : new GZIPInputStream(again, 16 << 10);
        }
        BinaryFiles.refuseKnown(start.bytes());
        Charset found = encoding == null ? find(start, whole) : encoding;
        Charset marked = TextEncoding.ofBeginning(start.bytes());
        if (found.equals(StandardCharsets.UTF_16) && marked != null) {
            found = marked; // the name UTF-16 does not give the byte order
        }
        if (found.equals(StandardCharsets.UTF_8)) {
            return new TextInput(start.all(), remarks);
        }
        remarks.add(found.name());
        return new TextInput(new Utf8Input(start.all(), found), remarks);
    }

    private static boolean isGzip(byte[] start) {
        return start.length >= 2 && start[0] == 0x1f && start[1] == (byte) 0x8b;
    }

    private static Charset find(Beginning start, @Nullable InputStream whole)
            throws IOException, BadRecordException {
        Charset marked = TextEncoding.ofBeginning(start.bytes());
        if (marked != null) {
            return marked;
        }
        Utf8Check sample = Utf8Check.of(new ByteArrayInputStream(start.bytes()), false);
        if (sample.foreignPart() != null || BinaryFiles.beginsWithZero(start.bytes())) {
            BinaryFiles.refuseUnknown(start.bytes());
        }
        Utf8Check check = whole == null ? sample : Utf8Check.of(whole, true);
        byte[] part = check.foreignPart();
        if (part == null) {
            return StandardCharsets.UTF_8;
        }
        if (whole != null && check.isLatin()) {
            return Charset.forName(EXAMPLES.getFirst());
        }
        var readings = new ArrayList<String>();
        for (String name : EXAMPLES) {
            byte[] text = new String(part, Charset.forName(name)).getBytes(StandardCharsets.UTF_8);
            readings.add(name + " reads '" + KeyText.show(text, false) + "'");
        }
        throw BadRecordException.finalAt(
                "not UTF-8 text",
                "specify its --encoding; "
                        + String.join(", ", readings)
                        + "; others are windows-1250, GBK and Shift_JIS");
    }
}
