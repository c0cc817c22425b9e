package dev.logkv.cli.option;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a size in bytes with an optional binary unit: {@code 0}, {@code 500M}, {@code 2G} or
 * {@code 2GiB}, and also Redis's {@code 2gb} and Kubernetes's {@code 2Gi}.
 */
public final class SizeConverter implements ITypeConverter<Long> {

    private static final Pattern SIZE = Pattern.compile("(\\d{1,18})\\s*([kmgt]?)(i|i?b)?");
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
        long number = Long.parseLong(size.group(1));
        if (number > Long.MAX_VALUE >> (unit * BITS)) {
            throw new TypeConversionException("'" + text + "' is too large");
        }
        return number << (unit * BITS);
    }
}
