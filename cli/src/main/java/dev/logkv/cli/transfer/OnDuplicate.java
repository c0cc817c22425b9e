package dev.logkv.cli.transfer;

import java.util.Locale;

/** What an import does with a record whose key is there already. */
enum OnDuplicate {
    /** The record takes the place of the entry. */
    REPLACE,
    /** The entry stays, and the record is left out. */
    FIRST,
    /** The import ends. */
    REFUSE,
    /** The record gets a key of its own, with a number at its end. */
    NUMBER,
    /** Like {@link #NUMBER}, with leading zeros so that the keys sort in the order of the file. */
    ORDERED;

    /** Returns the name that is used on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
