package dev.logkv.cli.rows;

import dev.logkv.Entry;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.Excerpt;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The output of LMDB's {@code mdb_dump}. Each database has an {@link MdbHeader}, then alternating
 * lines of keys and values that begin with a space, then {@code DATA=END}. A bad line cannot be
 * skipped, because values would then be mistaken for keys.
 *
 * <p>The main database holds a reference to each named database, in addition to its own entries.
 * References to databases that came earlier in the input are left out.
 */
final class MdbRows implements Rows<Entry> {

    private static final byte[] END = "DATA=END".getBytes(StandardCharsets.US_ASCII);

    /** The size of a reference to a named database ({@code MDB_db}) on 64-bit systems. */
    private static final int DESCRIPTOR_BYTES = 48;

    private final LineInput lines;
    private final boolean takesDuplicates;
    private final Set<String> databases = new LinkedHashSet<>();
    private final Set<String> names = new HashSet<>();
    private final List<String> reordered = new ArrayList<>();

    /** The header of the current database, or null after the last database. */
    private @Nullable MdbHeader header;

    private boolean hasMain;
    private boolean hasEscapes;
    private boolean hasDescriptors;

    /** Reads the first header. */
    MdbRows(InputStream in, boolean takesDuplicates) throws IOException, BadRecordException {
        lines = new LineInput(in);
        this.takesDuplicates = takesDuplicates;
        try {
            header = nextHeader();
        } catch (OutOfMemoryError e) {
            throw BadRecordException.outOfMemory(lines.place());
        }
        if (header == null) {
            throw bad("the file is empty");
        }
    }

    /** Whether a file begins like this format. */
    static boolean isStart(String start) {
        return start.lines().findFirst().orElse("").equals(MdbHeader.VERSION);
    }

    private @Nullable MdbHeader nextHeader() throws IOException, BadRecordException {
        MdbHeader next = MdbHeader.read(lines);
        if (next == null) {
            return null;
        }
        if (!databases.add(next.label())) {
            throw bad(
                    next.label()
                            + " occurs twice; import each dump from its own file, with its own --bucket");
        }
        if (next.hasDuplicates() && !takesDuplicates) {
            throw bad(
                    next.label()
                            + " can have several values for a key (dupsort); --on-duplicate ordered"
                            + " keeps all under numbered keys, 'first' or 'replace' keeps one. Start again in a new directory, or 'ordered' stores the earlier databases twice");
        }
        if (next.database() == null) {
            hasMain = true;
        } else {
            names.add(next.database());
        }
        if (next.hasOwnOrder()) {
            reordered.add(next.label());
        }
        return next;
    }

    @Override
    public @Nullable Entry next() throws IOException, BadRecordException {
        for (MdbHeader current = header; current != null; current = header) {
            byte[] line = lines.next();
            if (Arrays.equals(line, END)) {
                header = nextHeader();
                continue;
            }
            byte[] key = decode(line, current);
            byte[] value = decode(lines.next(), current);
            boolean isReference = current.database() == null && isDescriptor(value);
            if (!isReference || !names.contains(KeyText.utf8(key))) {
                hasDescriptors |= isReference;
                return new Entry(key, value, null);
            }
        }
        return null;
    }

    private byte[] decode(byte @Nullable [] line, MdbHeader current) throws BadRecordException {
        if (line == null || !lines.isTerminated()) {
            throw bad("the dump is truncated: DATA=END is missing");
        }
        if (line.length == 0 || line[0] != ' ') {
            throw bad("a key or a value is missing; its line begins with a space");
        }
        if (current.isPrintable()) {
            return unescape(line);
        }
        try {
            return HexFormat.of()
                    .parseHex(new String(line, StandardCharsets.ISO_8859_1), 1, line.length);
        } catch (IllegalArgumentException e) {
            throw bad("not pairs of hexadecimal digits");
        }
    }

    private byte[] unescape(byte[] line) throws BadRecordException {
        int length = 0;
        int i = 1;
        while (i < line.length) {
            byte b = line[i++];
            if (b == '\\') {
                hasEscapes = true;
                boolean isDoubled = i < line.length && line[i] == '\\';
                b = isDoubled ? b : escaped(line, i);
                i += isDoubled ? 1 : 2;
            }
            line[length++] = b;
        }
        return Arrays.copyOf(line, length);
    }

    /**
     * Decodes the two hex digits after a backslash. mdb_dump escapes only unprintable bytes, in
     * lower case, so anything else indicates an unescaped backslash and is rejected.
     */
    private byte escaped(byte[] line, int at) throws BadRecordException {
        if (at + 1 < line.length && isDigit(line[at]) && isDigit(line[at + 1])) {
            int b = HexFormat.fromHexDigit(line[at]) << 4 | HexFormat.fromHexDigit(line[at + 1]);
            if (b < ' ' || b > '~') {
                return (byte) b;
            }
        }
        throw bad(
                "a backslash that is not escaped, as mdb_dump -p writes it before version 0.9.25;"
                        + " dump the database without -p");
    }

    private static boolean isDigit(byte b) {
        return (b >= '0' && b <= '9') || (b >= 'a' && b <= 'f');
    }

    /**
     * Returns whether a value looks like a reference to a named database ({@code MDB_db}), judging
     * by its size, flags, tree depth, entry count and root page.
     */
    private static boolean isDescriptor(byte[] value) {
        if (value.length != DESCRIPTOR_BYTES) {
            return false;
        }
        ByteBuffer fields = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN);
        int depth = Short.toUnsignedInt(fields.getShort(6));
        long entries = fields.getLong(32);
        long root = fields.getLong(40);
        return (fields.getShort(4) & ~0x7e) == 0
                && (depth == 0
                        ? entries == 0 && root == -1
                        : depth <= 32 && entries > 0 && root > 0 && root < 1L << 40);
    }

    private BadRecordException bad(String problem) {
        return BadRecordException.finalAt(place(), problem);
    }

    @Override
    public List<String> warnings() {
        var warnings = new ArrayList<String>();
        if (hasDescriptors) {
            warnings.add(
                    "some values are only references to named databases; import the output of"
                            + " '(mdb_dump -a DIR; mdb_dump DIR)' to get their contents instead");
        }
        if (hasEscapes) {
            warnings.add(
                    "backslashes were read as escapes; mdb_dump -p before version 0.9.25 does not"
                            + " escape those in the data, so use it without -p");
        }
        if (!reordered.isEmpty()) {
            warnings.add(
                    "the keys of these databases now sort bytewise, not as integers or in reverse byte order: "
                            + Excerpt.list(reordered));
        }
        return warnings;
    }

    @Override
    public List<String> remarks() {
        return hasMain
                ? List.of()
                : List.of("without the main database, whose entries only a plain mdb_dump prints");
    }

    @Override
    public @Nullable String database() {
        return header == null ? null : header.database();
    }

    @Override
    public String place() {
        return lines.place();
    }
}
