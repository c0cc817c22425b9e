package dev.logkv.cli.option;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a size in bytes with an optional binary unit: {@code 0}, {@code 500M}, {@code 2G} or
 * {@code 2GiB}.
 */
public final class SizeConverter implements ITypeConverter<Long> {

    private static final Pattern SIZE = Pattern.compile("(\\d{1,9})\\s*([kmgt]?)(ib)?");
    private static final String UNITS = "kmgt";
    private static final int BITS = 10;

    @Override
    public Long convert(String text) {
        Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!size.matches() || (size.group(2).isEmpty() && size.group(3) != null)) {
            throw new TypeConversionException(
                    "'" + text + "' is not a size; use 500M or 2G, which are MiB and GiB");
        }
        int unit = size.group(2).isEmpty() ? 0 : 1 + UNITS.indexOf(size.group(2));
        return Long.parseLong(size.group(1)) << (unit * BITS);
    }
}
