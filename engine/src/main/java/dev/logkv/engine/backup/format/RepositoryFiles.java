package dev.logkv.engine.backup.format;

import dev.logkv.engine.base.encoding.NumberedName;
import java.util.HexFormat;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names by which backups refer to files. Up to format version 2, these are also the names of
 * the objects; from version 3 on, the objects are {@link Chunk}s. An immutable file has its length
 * and checksum in its name. A log segment can grow, so it has a variant number instead, which
 * distinguishes segments with the same number but different contents.
 *
 * <pre>
 * 000000000003.backup                  a backup
 * 000000000012-65536-1a2b3c4d.table    000000000012.table of a store
 * 000000000007-8192-99aabbcc.values    000000000007.values of a store
 * 000000000005-1.log                   000000000005.log of a store
 * </pre>
 */
public final class RepositoryFiles {

    /**
     * The object that declares that every backup in the head should exist. A prune that has no room
     * for its commit deletes it, and the backups whose metadata is missing then count as removed.
     * On disk: never change.
     */
    public static final String SEAL = "SEAL";

    private static final String UNFINISHED = ".tmp";

    /** The file that asks a directory's writer for a turn. The next writer deletes it. */
    public static final String KNOCK = Head.PREFIX + "000000000000" + UNFINISHED;

    private static final String BACKUP = ".backup";
    private static final Pattern STORED =
            Pattern.compile(
                    "([0-9]{12})(?:-[0-9]+-[0-9a-f]{8}(?:-[0-9]+)?(\\.table|\\.values)|-[0-9]+(\\.log))");

    private RepositoryFiles() {}

    public static String backupName(long number) {
        return NumberedName.of(number, BACKUP);
    }

    /** Returns the number in the name of a backup file, or empty for any other file. */
    public static OptionalLong backupNumber(String name) {
        return NumberedName.number(name, BACKUP);
    }

    /**
     * Returns the repository name of an immutable file.
     *
     * @param name the file's name in the store
     */
    public static String wholeName(String name, long bytes, int checksum) {
        return name.replace(".", "-" + bytes + "-" + HexFormat.of().toHexDigits(checksum) + ".");
    }

    /** Returns whether an object is a chunk with the metadata of a backup. */
    public static boolean isBackupChunk(String name) {
        return name.endsWith(BACKUP) && Chunk.isName(name);
    }

    /**
     * Returns the repository name of a log segment.
     *
     * @param variant 1 for the first segment with this number
     */
    public static String logName(long number, int variant) {
        return NumberedName.of(number, "-" + variant + ".log");
    }

    /** Returns whether a file is a log segment. */
    public static boolean isLog(String name) {
        return name.endsWith(".log");
    }

    /** Returns the name that a file has in a store. */
    public static String storeName(String name) {
        Matcher matcher = STORED.matcher(name);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(name + " is not a store file");
        }
        return matcher.group(1) + (matcher.group(2) == null ? matcher.group(3) : matcher.group(2));
    }

    /** Returns the number in the name that a file has in a store. */
    public static long storeNumber(String name) {
        return Long.parseLong(name.substring(0, name.indexOf('-')));
    }

    /**
     * Returns whether a file is the copy of a store file, which is useful only as part of a backup.
     */
    static boolean isStored(String name) {
        return STORED.matcher(name).matches();
    }

    /**
     * Returns whether an object has the content or the metadata of backups, in any format version.
     */
    public static boolean isData(String name) {
        return Chunk.isName(name) || isStored(name) || backupNumber(name).isPresent();
    }

    /** Returns whether a file belongs to a repository, finished or not. */
    public static boolean isOwn(String name) {
        String finished =
                isUnfinished(name) ? name.substring(0, name.length() - UNFINISHED.length()) : name;
        return isData(finished)
                || Head.isName(finished)
                || finished.equals(SEAL)
                || (isUnfinished(name) && finished.matches("[0-9]{12}\\.(table|values)"));
    }

    public static String unfinishedName(String name) {
        return name + UNFINISHED;
    }

    public static boolean isUnfinished(String name) {
        return name.endsWith(UNFINISHED);
    }
}
