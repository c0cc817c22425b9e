package dev.logkv.server.rdb;

/** A value whose encoding has been checked. It is valid for as long as its input is. */
public sealed interface RdbValue permits RdbElements, RdbStream, RdbDocument, RdbValue.Foreign {
    /** The deadline of a key or a field that has none. */
    long NO_DEADLINE = -1;

    /**
     * A value that can only be skipped, such as a Bloom filter.
     *
     * @param type the name that {@code TYPE} reports
     */
    record Foreign(String type) implements RdbValue {}
}
