package dev.logkv.server.control;

import java.util.Locale;

/** Lines of {@code field:value}, the format of {@code INFO}. */
public record Report(StringBuilder text) {
    public void add(String field, Object value) {
        text.append(field).append(':').append(value).append("\r\n");
    }

    public void add(Enum<?> field, long value) {
        add(field.name().toLowerCase(Locale.ROOT), value);
    }

    public void addDecimal(String field, double value) {
        add(field, decimal(value));
    }

    public void addBytes(String field, long bytes) {
        add(field, bytes);
        int exponent = (63 - Long.numberOfLeadingZeros(bytes | 1)) / 10;
        add(
                field + "_human",
                exponent == 0
                        ? bytes + "B"
                        : decimal((double) bytes / (1L << (10 * exponent)))
                                + "BKMGTPE".charAt(exponent));
    }

    private static String decimal(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }
}
