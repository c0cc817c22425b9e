package dev.logkv.cli.record;

import dev.logkv.cli.console.KeyText;
import org.jspecify.annotations.Nullable;

/** Finds the shape by looking at every record once. For one thread. */
public final class CsvShapeFinder {

    private boolean isText = true;
    private @Nullable TableFinder table = new TableFinder();
    private boolean hasColumns;

    /** Looks at a record; false when nothing more can be learned. */
    public boolean look(byte[] key, byte[] value) {
        if (table != null && !table.look(key, value)) {
            hasColumns = table.isAtLine();
            table = null;
        }
        // The value of a line of a table is text, and so is the key that it has.
        isText = isText && (table != null || (KeyText.isUtf8(key) && KeyText.isUtf8(value)));
        return isText;
    }

    /** Returns the shape that holds all records looked at. */
    public CsvShape shape() {
        if (!isText) {
            hasColumns = false;
            return new CsvShape.Hex();
        }
        CsvShape.Table found = table == null ? null : table.found();
        hasColumns |= table != null && table.isAtLine();
        return found == null ? new CsvShape.Text() : found;
    }

    /**
     * Returns whether values are lines of a table, as far as was looked. There may be no shape of a
     * table all the same, for the sake of the keys or of the order of the columns.
     */
    public boolean hasColumns() {
        return hasColumns;
    }
}
