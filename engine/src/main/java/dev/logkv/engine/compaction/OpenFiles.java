package dev.logkv.engine.compaction;

import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.table.Table;

/** The files of a version, open for reading. */
public interface OpenFiles {

    /** Returns the table with a number. */
    Table table(long number);

    /** Returns the segment with an id. */
    ValueSegment segment(long id);
}
