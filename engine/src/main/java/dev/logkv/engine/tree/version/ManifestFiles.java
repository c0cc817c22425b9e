package dev.logkv.engine.tree.version;

import dev.logkv.engine.base.encoding.NumberedName;
import java.util.OptionalLong;

/**
 * The names of manifest files: a number, zero-padded so that names sort in order, and {@code
 * .manifest}. The file with the highest number is the current one.
 */
public final class ManifestFiles {

    private static final String KIND = ".manifest";
    private static final String UNFINISHED = KIND + ".tmp";

    private ManifestFiles() {}

    public static String name(long number) {
        return NumberedName.of(number, KIND);
    }

    /** Returns the temporary name of a manifest that is being created. */
    static String unfinishedName(long number) {
        return NumberedName.of(number, UNFINISHED);
    }

    static boolean isUnfinished(String name) {
        return NumberedName.number(name, UNFINISHED).isPresent() && !name.equals(TokenFile.NAME);
    }

    /** Returns the number in a manifest's name, or empty for any other file. */
    public static OptionalLong number(String name) {
        return NumberedName.number(name, KIND);
    }
}
