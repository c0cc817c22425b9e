package dev.logkv.engine.log.retention;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts between hold names and file names. A file name is the hold's name followed by {@code
 * .hold}. Every UTF-8 byte other than a lowercase letter, a digit, {@code _} or {@code -} is
 * percent-encoded, so that different names stay distinct on every file system.
 */
final class HoldFiles {

    /**
     * The longest hold name in UTF-8 bytes. Fully encoded and with its suffixes, it still fits in a
     * file name.
     */
    static final int NAME_BYTES_MAX = 64;

    /** The characters that are not encoded. */
    private static final String PLAIN = "abcdefghijklmnopqrstuvwxyz0123456789_-";

    private static final String UNFINISHED = ".tmp";
    private static final Pattern NAME = Pattern.compile("((?:[a-z0-9_-]|%[0-9a-f]{2})+)\\.hold");

    /** Names that Windows reserves, with any extension. */
    private static final Pattern DEVICE = Pattern.compile("con|prn|aux|nul|(com|lpt)[0-9]");

    private HoldFiles() {}

    /**
     * Returns a hold's file name.
     *
     * @throws IllegalArgumentException if the hold's name is invalid
     */
    static String name(String hold) {
        if (!isName(hold)) {
            throw new IllegalArgumentException(
                    "invalid hold name '%s'; must be text of 1 to %s bytes in UTF-8"
                            .formatted(hold, NAME_BYTES_MAX));
        }
        boolean isDevice = DEVICE.matcher(hold).matches();
        StringBuilder name = new StringBuilder();
        for (byte b : hold.getBytes(StandardCharsets.UTF_8)) {
            boolean isPlain = PLAIN.indexOf(b) >= 0;
            if (isPlain && !isDevice) {
                name.append((char) b);
            } else {
                name.append('%').append(HexFormat.of().toHexDigits(b));
            }
        }
        return name.append(".hold").toString();
    }

    private static boolean isName(String hold) {
        byte[] bytes = hold.getBytes(StandardCharsets.UTF_8);
        return bytes.length > 0
                && bytes.length <= NAME_BYTES_MAX
                && new String(bytes, StandardCharsets.UTF_8).equals(hold);
    }

    /** Returns the temporary name that the file has while it is written. */
    static String unfinishedName(String hold) {
        return name(hold) + UNFINISHED;
    }

    static boolean isHold(String file) {
        return holdOf(
                        file.endsWith(UNFINISHED)
                                ? file.substring(0, file.length() - UNFINISHED.length())
                                : file)
                .isPresent();
    }

    /**
     * Returns the hold name for a file name, or empty if {@link #name} never produces that file
     * name.
     */
    static Optional<String> holdOf(String file) {
        if (!file.endsWith(".hold")) {
            // Most files are not holds, so reject them without the slow regular expression.
            return Optional.empty();
        }
        Matcher matcher = NAME.matcher(file);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        String hold = URLDecoder.decode(matcher.group(1), StandardCharsets.UTF_8);
        return isName(hold) && name(hold).equals(file) ? Optional.of(hold) : Optional.empty();
    }
}
