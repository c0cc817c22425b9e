package dev.logkv.server.rdb;

import static dev.logkv.server.rdb.RdbException.require;

import dev.logkv.server.resp.Text;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over an RDB snapshot file of Redis or Valkey. Its methods throw {@link RdbException}.
 */
public final class RdbFile {
    private static final int HEADER_BYTES = 9;
    private static final Pattern HEADER = Pattern.compile("(?:REDIS0|VALKEY)(\\d{3})");
    private static final int FIRST_VERSION_WITH_CHECKSUM = 5;

    /** A record of the file. */
    public sealed interface Part {}

    /**
     * A key with its value.
     *
     * @param deadline the expiry time in epoch milliseconds, or {@link RdbValue#NO_DEADLINE}
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Key(int database, byte[] name, long deadline, RdbValue value) implements Part {}

    /** A function library. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Library(byte[] code) implements Part {}

    /** A metadata field of the file, such as {@code redis-ver}. */
    public record Property(String name, String value) implements Part {}

    /**
     * The auxiliary data that a Redis module stores outside keys.
     *
     * @param hasStrings false if it consists of numbers only
     */
    public record ModuleState(String type, boolean hasStrings) implements Part {}

    /**
     * The definitions of search indexes.
     *
     * @param obstacle the first index that cannot be read, if any. Later ones are missing too
     */
    public record Indexes(List<RdbIndex> all, @Nullable Obstacle obstacle) implements Part {}

    /** The name of an index that cannot be read, and the reason. */
    public record Obstacle(String index, String reason) {}

    private final MemorySegment content;
    private final LongConsumer guard;
    private final RdbInput input;
    private final int version;
    private int database;

    /**
     * Reads the header.
     *
     * @param guard is told the size of each element before it is allocated, and may throw
     */
    public RdbFile(MemorySegment content, LongConsumer guard) {
        this.content = content;
        this.guard = guard;
        input = new RdbInput(content, guard);
        Matcher header =
                HEADER.matcher(Text.of(input.bytes(Math.min(HEADER_BYTES, input.remaining()))));
        require(header.matches(), "it does not start like an RDB file");
        version = Integer.parseInt(header.group(1));
    }

    /** Returns the offset of the next byte. */
    public long position() {
        return input.position();
    }

    /** Returns the next record, or null at the end. Do not call it again after the end. */
    public @Nullable Part next() {
        try {
            return read();
        } catch (RdbException e) {
            // A corrupt byte can look like an unknown record type, so the checksum decides.
            String cause =
                    e.isUnsupported() && !endsWithWrongChecksum()
                            ? RdbException.NEWER_FEATURE
                            : "the file is corrupt or truncated";
            throw new RdbException(
                    "%s (at byte %s; RDB version %s); %s"
                            .formatted(e.getMessage(), position(), version, cause));
        }
    }

    /**
     * Verifies the checksum after the last record, and that no data follows. Returns false if the
     * file has no checksum.
     */
    public boolean checkEnd() {
        boolean hasChecksum = readChecksum();
        require(input.remaining() == 0, "data follows the snapshot, as in an append-only file");
        return hasChecksum;
    }

    /**
     * Verifies the checksum like {@link #checkEnd}, but allows data to follow, as commands do in an
     * append-only file.
     */
    public boolean readChecksum() {
        MemorySegment covered = content.asSlice(0, position());
        long checksum = version < FIRST_VERSION_WITH_CHECKSUM ? 0 : input.signed(Long.BYTES);
        require(
                checksum == 0 || checksum == Crc64.of(covered, guard),
                "its checksum is wrong, so it is corrupt");
        return checksum != 0;
    }

    /**
     * Checks the file's last bytes, for when its records cannot be read to their end. An
     * append-only file ends with the CRLF of a command instead of a checksum.
     */
    private boolean endsWithWrongChecksum() {
        long end = content.byteSize() - Long.BYTES;
        long checksum = new RdbInput(content.asSlice(end), guard).signed(Long.BYTES);
        return version >= FIRST_VERSION_WITH_CHECKSUM
                && checksum != 0
                && checksum >>> 48 != ('\n' << 8 | '\r')
                && checksum != Crc64.of(content.asSlice(0, end), guard);
    }

    private @Nullable Part read() {
        long deadline = RdbValue.NO_DEADLINE;
        for (int code = input.next(); code != Codes.END; code = input.next()) {
            switch (code) {
                case Codes.DEADLINE_MILLIS -> deadline = Math.max(0, input.signed(Long.BYTES));
                case Codes.DEADLINE_SECONDS -> deadline = 1000 * input.unsigned(Integer.BYTES);
                case Codes.FREQUENCY -> input.skip(1);
                case Codes.IDLE_TIME -> input.skipLengths(1);
                case Codes.DATABASE_SIZES -> input.skipLengths(2);
                case Codes.SLOT_SIZES -> input.skipLengths(3);
                case Codes.DATABASE -> {
                    long index = input.length();
                    require(index >>> 31 == 0, "a database's number is out of range");
                    database = (int) index;
                }
                default -> {
                    return part(code, deadline);
                }
            }
        }
        return null;
    }

    private Part part(int code, long deadline) {
        return switch (code) {
            case Codes.LIBRARY -> new Library(input.string());
            case Codes.PROPERTY -> {
                String name = Text.of(input.string());
                yield name.equals(RdbIndex.PROPERTY)
                        ? new Indexes(List.of(RdbIndex.read(input.nested())), null)
                        : new Property(name, Text.of(input.string()));
            }
            case Codes.MODULE_STATE -> moduleState(input.length());
            case Codes.METADATA_OR_IMPORT ->
                    throw RdbException.unsupported(
                            version >= Codes.VALKEY_9_0
                                    ? "it was saved while slots were being imported"
                                    : "a module's metadata of keys is not supported");
            default -> {
                ValueReader.checkType(code, version);
                yield new Key(database, input.string(), deadline, ValueReader.read(input, code));
            }
        };
    }

    private Part moduleState(long id) {
        String type = ValueReader.moduleType(id);
        RdbInput fields = input.fork();
        long start = position();
        boolean hasStrings = ValueReader.skipModuleFields(input);
        if (!type.equals(SearchModule.TYPE)) {
            return new ModuleState(type, hasStrings);
        }
        input.hold(16 * (position() - start));
        return hasStrings
                ? SearchModule.read(fields, (int) (id & ValueReader.MODULE_VERSION_MASK))
                : new Indexes(List.of(), null);
    }
}
