package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.table.Table;

/** The tables and value segments of a version, open for reading. */
public interface OpenFiles {

    /** Returns the table with the given number. */
    Table table(long number);

    /** Returns the value segment with the given id. */
    ValueSegment segment(long id);
}
