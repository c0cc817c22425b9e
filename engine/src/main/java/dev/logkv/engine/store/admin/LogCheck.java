package dev.logkv.engine.store.admin;

import dev.logkv.Event;
import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.recovery.LogSink;
import dev.logkv.engine.log.recovery.StoredLog;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The part of a verification that checks the log. */
final class LogCheck {

    private final StoredLog log;
    private final Findings findings;

    LogCheck(StoredLog log, Findings findings) {
        this.log = log;
        this.findings = findings;
    }

    /**
     * Checks the log as recovery would. If recovery would reject it, also reports all other
     * corruption.
     */
    void from(UUID storeId, LogAnchor anchor) throws IOException {
        Count count = new Count();
        try {
            Event.TailCut cut = log.inspect(storeId, anchor, count);
            if (cut != null) {
                findings.note(cut.file(), StoreVerifier.words(cut));
            }
        } catch (LogKVException.Corruption problem) {
            count = salvage(storeId, anchor, problem);
        }
        finish(count);
    }

    /**
     * Checks the segments when the start of the log is unknown.
     *
     * @param storeId the expected store id, or null if unknown
     */
    void each(@Nullable UUID storeId) throws IOException {
        UUID id = storeId == null ? log.storeId() : storeId;
        finish(id == null ? new Count() : salvage(id, null, null));
    }

    /**
     * Scans the log and reports all corruption.
     *
     * @param refusal the error with which recovery would reject the log, or null if that was not
     *     checked
     */
    private Count salvage(
            UUID storeId, @Nullable LogAnchor anchor, LogKVException.@Nullable Corruption refusal)
            throws IOException {
        Count count = new Count();
        List<Loss> damaged = new ArrayList<>();
        List<Loss> torn = new ArrayList<>();
        log.salvage(storeId, anchor, 1, count, damaged::add, torn::add);
        List<Loss> problems = new ArrayList<>();
        boolean isRefusalReported = refusal == null;
        for (int i = 0; i < damaged.size(); i++) {
            Loss loss = damaged.get(i);
            long end = end(damaged, i);
            if (refusal != null && isWithin(refusal, loss, end)) {
                problems.add(withCount(refusal, loss.operations()));
                isRefusalReported = true;
            } else if (!findings.isCorrupt(loss.file(), loss.offset(), end)) {
                problems.add(loss);
            }
        }
        if (refusal != null && !isRefusalReported) {
            findings.problem(refusal);
        }
        problems.forEach(findings::problem);
        if (!torn.isEmpty()) {
            tail(torn.getFirst());
        }
        return count;
    }

    /** Returns the offset of the next loss in the same file, or {@code Long.MAX_VALUE}. */
    private static long end(List<Loss> losses, int index) {
        boolean isLast = index + 1 == losses.size();
        return isLast || !losses.get(index + 1).file().equals(losses.get(index).file())
                ? Long.MAX_VALUE
                : losses.get(index + 1).offset();
    }

    private static boolean isWithin(LogKVException.Corruption problem, Loss loss, long end) {
        return problem.file().equals(loss.file())
                && problem.offset() >= loss.offset()
                && problem.offset() < end;
    }

    private static Loss withCount(LogKVException.Corruption problem, long operations) {
        return Loss.anywhere(problem.file(), problem.offset(), problem.problem(), operations);
    }

    private void tail(Loss torn) {
        if (!findings.isCorrupt(torn.file(), torn.offset(), Long.MAX_VALUE)) {
            findings.note(
                    torn.file(),
                    "it ends with an incomplete write at offset %s, which is not corruption: %s"
                            .formatted(torn.offset(), torn.problem()));
        }
    }

    private void finish(Count count) {
        findings.operations(count.operations);
        findings.read(log.names().size(), log.bytes());
    }

    /** Counts operations, collects bucket names, and reports progress. */
    private final class Count implements LogSink {

        private final Operation operation = new Operation();
        private MemorySegment segment = MemorySegment.NULL;
        private long operations;
        private long bytesBefore;
        private long bytes;

        @Override
        public void segment(SegmentHeader header, MemorySegment segment) {
            this.segment = segment;
            bytesBefore += bytes;
            bytes = segment.byteSize();
        }

        @Override
        public void record(RecordScanner record) {
            operations += record.operations();
            long sequence = record.firstSequence();
            for (long at = record.operationsFrom(); at < record.end(); at = operation.end()) {
                findings.buckets().add(operation.at(segment, at), sequence++);
            }
            findings.reading(bytesBefore + record.end());
        }
    }
}
