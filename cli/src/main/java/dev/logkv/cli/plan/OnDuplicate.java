package dev.logkv.cli.plan;

import java.util.Locale;

/** What an import does with a record whose key already exists. */
public enum OnDuplicate {
    /** Overwrites the existing entry. */
    REPLACE,
    /** Keeps the existing entry and skips the record. */
    FIRST,
    /** Stops the import. */
    REFUSE,
    /** Appends a number to the key. */
    NUMBER,
    /** Like {@link #NUMBER}, with leading zeros so that the keys sort in the order of the file. */
    ORDERED;

    /** Returns the name that is used on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
