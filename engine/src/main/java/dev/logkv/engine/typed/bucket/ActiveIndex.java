package dev.logkv.engine.typed.bucket;

import dev.logkv.engine.typed.bucket.Rows.IndexRow;

/**
 * A declared index, together with the stored index that holds its entries.
 *
 * @param row the index's metadata row as of the start or the end of the build
 * @param prefix the bytes with which the keys of its entries start
 */
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode may use the array's identity
record ActiveIndex(IndexDeclaration declared, IndexRow row, byte[] prefix) {

    ActiveIndex(IndexDeclaration declared, IndexRow row) {
        this(declared, row, row.prefix());
        assert declared.matches(row) : declared + " has the row of another definition";
    }

    String name() {
        return declared.name();
    }
}
