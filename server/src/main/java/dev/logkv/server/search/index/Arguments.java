package dev.logkv.server.search.index;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.resp.Text;
import java.util.List;
import java.util.Locale;

/** Reads the arguments of a search command from left to right. */
public final class Arguments {
    private static final int EXCERPT_CHARS = 64;
    private static final int NUMBER_CHARS_MAX = 512;

    private static final int BYTES_MAX = 64 << 10;

    private final List<String> words;
    private long bytes;
    private int next;

    public Arguments(List<String> words) {
        this.words = words;
    }

    /** Returns the error for something that this server does not implement. */
    public static CommandException unsupported(String subject) {
        return new CommandException("ERR " + subject + " is not supported");
    }

    /** Returns the start of a client's text, in quotes, for an error. */
    public static String quote(String text) {
        return "'" + text.substring(0, Math.min(text.length(), EXCERPT_CHARS)) + "'";
    }

    /** Parses an integer from 0 to a maximum. */
    public static int parseCount(String text, String subject, int max) {
        byte[] digits = Text.bytes(text);
        long count =
                Numbers.isInteger(digits)
                        ? Numbers.parseInteger(digits, Numbers.NOT_AN_INTEGER)
                        : -1;
        if (count < 0 || count > max) {
            throw new CommandException(
                    "ERR "
                            + subject
                            + " must be an integer from 0 to "
                            + max
                            + ", not "
                            + quote(text));
        }
        return (int) count;
    }

    /** Returns a number, or NaN if the text is none, or too long for one. */
    public static double parseNumber(String text) {
        return text.length() > NUMBER_CHARS_MAX ? Double.NaN : Numbers.parseLenient(text);
    }

    public boolean hasNext() {
        return next < words.size();
    }

    /** Returns the next argument, which belongs to the named option. */
    public String next(String option) {
        if (!hasNext()) {
            throw new CommandException("ERR " + option + " lacks an argument");
        }
        countBytes(words.get(next));
        return words.get(next++);
    }

    /** Returns the next argument in upper case. */
    public String keyword(String option) {
        return next(option).toUpperCase(Locale.ROOT);
    }

    /** Consumes the next argument if it is the keyword. */
    public boolean accept(String keyword) {
        boolean isNext = hasNext() && words.get(next).equalsIgnoreCase(keyword);
        next += isNext ? 1 : 0;
        return isNext;
    }

    public int count(String option, int max) {
        return parseCount(next(option), option, max);
    }

    /** Reads a number, which may be infinite. */
    public double number(String option) {
        double number = parseNumber(next(option));
        if (Double.isNaN(number)) {
            throw new CommandException("ERR " + option + " needs a number");
        }
        return number;
    }

    /** Reads a finite number that is not negative. */
    public double amount(String option) {
        double amount = Numbers.parseLenient(next(option));
        if (!Double.isFinite(amount) || amount < 0) {
            throw new CommandException("ERR " + option + " must be a number that is not negative");
        }
        return amount;
    }

    /** Reads a count, and that many arguments. */
    public List<String> list(String option) {
        List<String> list = values(option);
        list.forEach(this::countBytes);
        return list;
    }

    /** Like {@link #list}, for arguments that are not parsed, and so may have any size. */
    public List<String> values(String option) {
        int count = count(option, words.size() - next - 1);
        next += count;
        return words.subList(next - count, next);
    }

    private void countBytes(String word) {
        bytes += word.length() + 1;
        if (bytes > BYTES_MAX) {
            throw new CommandException(
                    "ERR the options of a search command can have at most 64 KiB, apart from PARAMS");
        }
    }
}
