package dev.logkv.engine.log.retention;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names of the files of holds: the name that the user chose, and {@code .hold}. All but small
 * letters, digits, {@code _} and {@code -} is written as the bytes of UTF-8, {@code %20} for a
 * space, so that every file system tells two names apart.
 */
final class HoldFiles {

    /** The longest name, in bytes of UTF-8: three times as many, and the endings, fit a file. */
    static final int NAME_BYTES_MAX = 64;

    /** What stands for itself. */
    private static final String PLAIN = "abcdefghijklmnopqrstuvwxyz0123456789_-";

    private static final String UNFINISHED = ".tmp";
    private static final Pattern NAME = Pattern.compile("((?:[a-z0-9_-]|%[0-9a-f]{2})+)\\.hold");

    /** Windows has devices of these names, whatever follows the dot. */
    private static final Pattern DEVICE = Pattern.compile("con|prn|aux|nul|(com|lpt)[0-9]");

    private HoldFiles() {}

    /**
     * Returns the name of the file of a hold.
     *
     * @throws IllegalArgumentException if the hold cannot have that name
     */
    static String name(String hold) {
        if (!isName(hold)) {
            throw new IllegalArgumentException(
                    "'%s' cannot be the name of a hold: that is text of 1 to %s bytes in UTF-8"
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

    /** Name of the file while it is written. */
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
     * Returns the name of the hold that a file is of, or nothing for another file: also for one of
     * a name that {@link #name} never gives.
     */
    static Optional<String> holdOf(String file) {
        Matcher matcher = NAME.matcher(file);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        String hold = URLDecoder.decode(matcher.group(1), StandardCharsets.UTF_8);
        return isName(hold) && name(hold).equals(file) ? Optional.of(hold) : Optional.empty();
    }
}
