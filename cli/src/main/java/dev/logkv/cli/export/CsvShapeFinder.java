package dev.logkv.cli.export;

import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.record.BucketText;
import org.jspecify.annotations.Nullable;

/** Determines the {@link CsvShape} of a set of records in one pass. Not thread-safe. */
final class CsvShapeFinder {

    private final BucketText text;
    private boolean isText = true;
    private @Nullable TableFinder table = new TableFinder();
    private boolean hasColumns;
    private boolean hasBackslashes;

    /** Creates a finder that avoids text which an import into the same bucket would misread. */
    CsvShapeFinder(BucketText text) {
        this.text = text;
    }

    /** Inspects a record, and returns false once further records cannot change the result. */
    boolean observe(byte[] key, byte[] value) {
        if (table != null && !table.observe(key, value)) {
            hasColumns = table.isAtLine();
            table = null;
        }
        for (int i = 1; table != null && !hasBackslashes && i < value.length; i++) {
            hasBackslashes = value[i] == '\\' && value[i - 1] == '\\'; // as JSON escapes it
        }
        // A table row is always text, and so is the key built from it.
        isText = isText && (table != null || (KeyText.isUtf8(key) && KeyText.isUtf8(value)));
        isText = isText && text.isImportable(key, value, BucketText.Source.CELL);
        return isText;
    }

    /** Returns the shape that fits all inspected records. */
    CsvShape shape() {
        if (!isText) {
            hasColumns = false;
            return new CsvShape.Hex();
        }
        CsvShape.Table found = table == null ? null : table.found();
        hasColumns |= table != null && table.isAtLine();
        return found == null ? new CsvShape.Text() : found;
    }

    /**
     * Returns whether the inspected values are table rows. The keys or the column order may still
     * rule out a table shape.
     */
    boolean hasColumns() {
        return hasColumns;
    }

    /** Returns whether a cell of the table has a backslash. */
    boolean hasBackslashes() {
        return hasBackslashes;
    }
}
