package dev.logkv.cli.rows;

import dev.logkv.cli.record.BadRecordException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Recognizes binary files by their magic numbers, so that an import can name the format and suggest
 * a conversion.
 */
final class BinaryFiles {

    private record Signature(int offset, String hex, String description) {

        boolean matches(byte[] start) {
            byte[] magic = HexFormat.of().parseHex(hex);
            int end = offset + magic.length;
            if (start.length < end || !Arrays.equals(start, offset, end, magic, 0, magic.length)) {
                return false;
            }
            // A text file can start with a signature, as "ORCID" starts with "ORC", and may have a
            // stray control character. So a textual signature also needs several control
            // characters.
            boolean isWord = new String(magic, StandardCharsets.ISO_8859_1).matches("[\\w !]+");
            byte[] near = Arrays.copyOf(start, Math.min(start.length, end + NEAR_BYTES));
            return !isWord || controls(near) >= NEAR_CONTROLS_MIN;
        }
    }

    /** The number of control characters that must be near a textual signature for it to match. */
    private static final int NEAR_CONTROLS_MIN = 3;

    private static final int NEAR_BYTES = 256;

    private static final String UNPACK = "; unpack it first";
    private static final String MIGRATE =
            "; load it into a server with 'logkv migrate FILE redis://HOST:PORT'";
    private static final String EXPORT = "; export it as CSV or JSON lines";

    private static final List<Signature> SIGNATURES =
            List.of(
                    hex(
                            0,
                            "504b0304",
                            "a ZIP archive or a workbook; unpack it, or save the sheet as CSV"),
                    hex(0, "d0cf11e0", "an old Excel workbook (xls); save the sheet as CSV"),
                    hex(0, "1f8b", "compressed with gzip" + UNPACK + ", or send it from zcat"),
                    hex(0, "28b52ffd", "compressed with zstd" + UNPACK),
                    hex(0, "fd377a58", "compressed with xz" + UNPACK),
                    hex(0, "04224d18", "compressed with LZ4" + UNPACK),
                    hex(0, "ff060000734e61507059", "compressed with Snappy" + UNPACK),
                    text(4, "1AY&SY", "compressed with bzip2" + UNPACK),
                    hex(0, "377abcaf271c", "a 7-Zip archive" + UNPACK),
                    text(0, "Rar!", "a RAR archive" + UNPACK),
                    text(257, "ustar", "a tar archive" + UNPACK),
                    text(0, "PAR1", "a Parquet file" + EXPORT),
                    text(0, "ORC", "an ORC file" + EXPORT),
                    hex(0, "4f626a01", "an Avro file" + EXPORT),
                    text(0, "ARROW1", "an Arrow or Feather file" + EXPORT),
                    hex(0, "89484446", "an HDF5 file" + EXPORT),
                    text(0, "SQLite format 3", "an SQLite database" + EXPORT),
                    text(8, "DUCK", "a DuckDB database" + EXPORT),
                    text(4, "Standard Jet DB", "an Access database" + EXPORT),
                    text(4, "Standard ACE DB", "an Access database" + EXPORT),
                    text(0, "PGDMP", "a PostgreSQL archive" + EXPORT),
                    text(0, "REDIS0", "a Redis snapshot" + MIGRATE),
                    text(0, "VALKEY0", "a Valkey snapshot" + MIGRATE),
                    hex(16, "edda0ced", "a bbolt database" + EXPORT),
                    hex(16, "dec0efbe", "an LMDB database; import the output of mdb_dump"),
                    text(0, "%PDF-", "a PDF document"),
                    hex(0, "89504e47", "a PNG image"),
                    hex(0, "ffd8ff", "a JPEG image"));

    /** The last eight bytes of LevelDB's tables, and of RocksDB's block-based and plain tables. */
    private static final Set<Long> SST_MAGICS =
            Set.of(0xdb4775248b80fb57L, 0x88e241b785f4cff7L, 0x8242229663bf9564L);

    /**
     * A sample looks binary if more than one in this many bytes is a control character. In random
     * data, about one in ten is.
     */
    private static final int BYTES_PER_CONTROL_MAX = 32;

    private BinaryFiles() {}

    private static Signature hex(int offset, String hex, String description) {
        return new Signature(offset, hex, description);
    }

    private static Signature text(int offset, String text, String description) {
        String hex = HexFormat.of().formatHex(text.getBytes(StandardCharsets.US_ASCII));
        return new Signature(offset, hex, description);
    }

    /** Refuses a file that begins like a known format. */
    static void refuseKnown(byte[] start) throws BadRecordException {
        for (Signature signature : SIGNATURES) {
            if (signature.matches(start)) {
                throw refusal(signature.description());
            }
        }
    }

    /** Refuses a regular file that is an SSTable, whose signature is at its end. */
    static void refuseSst(Path file) throws IOException, BadRecordException {
        try (var channel = Files.newByteChannel(file)) {
            var end = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            channel.position(Math.max(0, channel.size() - Long.BYTES)).read(end);
            if (SST_MAGICS.contains(end.getLong(0))) {
                throw refusal(
                        "an SST file of RocksDB or LevelDB; import the output of 'ldb --db=DIR dump"
                                + " --hex'");
            }
        }
    }

    /** Returns whether the first four bytes include a zero byte, which no header line contains. */
    static boolean beginsWithZero(byte[] start) {
        return IntStream.range(0, Math.min(start.length, Integer.BYTES))
                .anyMatch(i -> start[i] == 0);
    }

    /** Rejects a sample with many control characters, unless it is UTF-16 text. */
    static void refuseUnknown(byte[] start) throws BadRecordException {
        if (controls(start) * BYTES_PER_CONTROL_MAX > start.length
                && !isText(start, StandardCharsets.UTF_16LE)
                && !isText(start, StandardCharsets.UTF_16BE)) {
            throw refusal(
                    "binary data of an unknown format, not text; the only supported binary"
                            + " format is --format elixir-log");
        }
    }

    private static boolean isText(byte[] start, Charset encoding) {
        String text = new String(start, encoding);
        return text.contains("\n")
                && text.chars().noneMatch(BinaryFiles::isControl)
                && text.substring(0, text.length() - 1).indexOf('\ufffd') < 0;
    }

    private static long controls(byte[] bytes) {
        return IntStream.range(0, bytes.length).filter(i -> isControl(bytes[i] & 0xff)).count();
    }

    private static boolean isControl(int c) {
        return c < ' ' && c != '\t' && c != '\n' && c != '\r';
    }

    private static BadRecordException refusal(String description) {
        return BadRecordException.finalAt("line 1", description);
    }
}
