package dev.logkv.engine.tree.version;

import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file that is named like a store file, such as {@code 000000000007.log}, but whose digits may be
 * from any Unicode script, such as Arabic.
 *
 * @param name the name in the directory
 * @param storeName the same name with ASCII digits, under which a store looks for it
 * @param number the number in the name
 * @param zero the code point of the script's digit zero
 * @param isWhole whether the file has an intact header
 * @param store the store id in its header; without a header, the id of the store that it probably
 *     belongs to, or null
 */
public record NumberedFile(
        String name,
        String storeName,
        long number,
        int zero,
        boolean isWhole,
        @Nullable UUID store) {

    private static final String KINDS = "\\.(log|values|table|manifest)(\\.tmp)?";
    private static final Pattern NAME = Pattern.compile("(\\p{Nd}{12})(" + KINDS + ")");
    private static final Pattern UNREADABLE = Pattern.compile("\ufffd{12,}" + KINDS);

    /** The number of bytes to read for a header: more than the header of any kind of file. */
    private static final int HEADER_BYTES_MAX = 4096;

    /** Returns whether a name has the form of a store file's name, with any digits. */
    public static boolean isOfStore(String name) {
        return NAME.matcher(name).matches() || isUnreadable(name);
    }

    /** Returns whether a name has the form of a store file's name, but with non-ASCII digits. */
    static boolean isForeign(String name) {
        return !isAscii(name) && NAME.matcher(name).matches();
    }

    /**
     * Returns whether a name may be that of a store file, with digits that this process cannot
     * decode.
     */
    static boolean isUnreadable(String name) {
        return UNREADABLE.matcher(name).matches();
    }

    /** Reads the header of a file, or returns null if its name has another form. */
    static @Nullable NumberedFile read(Directory directory, String name) throws IOException {
        Matcher matcher = NAME.matcher(name);
        if (!matcher.matches()) {
            return null;
        }
        StringBuilder digits = new StringBuilder();
        matcher.group(1).codePoints().forEach(c -> digits.append(Character.digit(c, 10)));
        int first = name.codePointAt(0);
        UUID store = storeOf(directory, name);
        return new NumberedFile(
                name,
                digits + matcher.group(2),
                Long.parseLong(digits, 0, digits.length(), 10),
                first - Character.digit(first, 10),
                store != null,
                store);
    }

    private static @Nullable UUID storeOf(Directory directory, String name) throws IOException {
        MemorySegment bytes = MemorySegment.ofArray(new byte[HEADER_BYTES_MAX]);
        try (StoreFile file = directory.open(name)) {
            MemorySegment header = bytes.asSlice(0, file.read(0, bytes));
            return Envelope.isIntact(header) ? Envelope.storeId(header) : null;
        }
    }

    boolean isForeign() {
        return !isAscii(name);
    }

    /**
     * Returns whether this is a temporary file that a process left incomplete. It contains no data.
     */
    boolean isUnfinished() {
        return name.endsWith(".tmp");
    }

    boolean isManifest() {
        return name.endsWith(".manifest");
    }

    boolean isOfLog() {
        return name.endsWith(".log");
    }

    NumberedFile withStore(@Nullable UUID other) {
        return new NumberedFile(name, storeName, number, zero, isWhole, other);
    }

    private static boolean isAscii(String name) {
        return name.chars().allMatch(c -> c < 0x80);
    }
}
