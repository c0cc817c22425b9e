package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The main loop of a compaction step: copies operations from the input cursor to the output tables
 * until the step's size limit is reached.
 */
final class Step {

    /**
     * A step's read limit as a multiple of its write limit. It ends a step that drops nearly all of
     * its input.
     */
    private static final int READ_FACTOR = 4;

    /** Estimated overhead of an operation, in addition to its key and value, in bytes. */
    private static final int OPERATION_BYTES = 16;

    private final StepInputs inputs;
    private final StepCursor cursor;
    private final Retention retention;
    private final TableOutputs outputs;
    private final long tableBytes;
    private final long bytesMax;
    private final long readFactor;
    private long bytesRead;

    /**
     * Size at which the current table is full. It is raised once if little input would be left for
     * the next table.
     */
    private long tableBytesMax;

    private @Nullable BucketKey outputsEnd;
    private @Nullable BucketKey sourcesEnd;

    /**
     * @param shape gives the size of an output table
     * @param bytesMax approximate limit on the bytes written
     */
    Step(
            StepInputs inputs,
            StepCursor cursor,
            Retention retention,
            TableOutputs outputs,
            TreeShape shape,
            long bytesMax) {
        this.inputs = inputs;
        this.cursor = cursor;
        this.retention = retention;
        this.outputs = outputs;
        this.tableBytes = shape.tableBytes();
        this.readFactor = (long) READ_FACTOR * shape.workFactor();
        this.bytesMax = bytesMax;
        this.tableBytesMax = tableBytes;
    }

    /** Runs the step; returns false if it was cancelled. */
    boolean run(WorkControl control) throws IOException {
        BucketKey begin =
                BucketKey.earlier(
                        cursor.nextOfSources(), inputs.nextDeletion(BucketKey.startOf(0)));
        while (cursor.next()) {
            if (!control.shouldContinue()) {
                return false;
            }
            Operation operation = cursor.operation();
            if (isEnough()
                    && cursor.mayStop()
                    && retention.startsKey(operation)
                    && takesFrom(begin, operation)) {
                sourcesEnd = BucketKey.of(operation);
                outputsEnd = sourcesEnd;
                return true;
            }
            if (outputs.bytes() >= tableBytesMax
                    && retention.startsKey(operation)
                    && isTableFull()) {
                outputs.divide(BucketKey.of(operation));
            }
            bytesRead += (long) operation.keyBytes() + operation.storedBytes() + OPERATION_BYTES;
            outputs.add(operation, cursor.sequence());
        }
        outputsEnd = cursor.stoppedBefore();
        if (outputsEnd != null) {
            sourcesEnd = BucketKey.earlier(cursor.nextOfSources(), inputs.nextDeletion(outputsEnd));
        }
        return true;
    }

    /** Returns the exclusive end key of the outputs, or null if they are unbounded. */
    @Nullable BucketKey outputsEnd() {
        return outputsEnd;
    }

    /** Returns the first key that remains in the sources, or null if they are exhausted. */
    @Nullable BucketKey sourcesEnd() {
        return sourcesEnd;
    }

    /**
     * Returns whether a step that ends before this operation has consumed anything from the
     * sources. If all its output came from the target, the next step would start at the same key,
     * and the compaction would never end.
     */
    private static boolean takesFrom(@Nullable BucketKey begin, Operation operation) {
        return begin == null || begin.compareTo(operation) < 0;
    }

    private boolean isEnough() {
        return outputs.totalBytes() >= bytesMax || bytesRead / readFactor >= bytesMax;
    }

    /**
     * Returns whether to finish the current table. If little input is left, the table absorbs it,
     * which avoids a small last table.
     */
    private boolean isTableFull() {
        if (tableBytesMax == tableBytes && bytesLeft() < tableBytes / 2) {
            tableBytesMax = tableBytes + tableBytes / 2;
            return false;
        }
        tableBytesMax = tableBytes;
        return true;
    }

    private long bytesLeft() {
        TableInput open = cursor.open();
        return open == null ? inputs.sourceBytesLeft() : open.bytesLeft();
    }
}
