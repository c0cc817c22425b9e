package dev.logkv.cli.record;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Rewrites the values of one column of one file. */
@FunctionalInterface
public interface ColumnForm {

    /**
     * Converts a column value to the text that represents it in a key or a record.
     *
     * @throws IllegalArgumentException if the value is not understood
     */
    String apply(String value);

    /** Returns whether the values are numbers, which arrive with a decimal point. */
    default boolean isNumber() {
        return false;
    }

    /** Describes the format that was assumed for the values so far, or returns null. */
    default @Nullable String remark() {
        return null;
    }

    /** Returns a warning if the values so far may have been misread, or null. */
    default @Nullable String warning() {
        return null;
    }

    /** Returns the {@link #warning}s of some columns, each after its column's name. */
    static List<String> warnings(Map<String, ColumnForm> forms) {
        return forms.entrySet().stream()
                .filter(each -> each.getValue().warning() != null)
                .map(each -> "column '%s' %s".formatted(each.getKey(), each.getValue().warning()))
                .sorted()
                .toList();
    }
}
