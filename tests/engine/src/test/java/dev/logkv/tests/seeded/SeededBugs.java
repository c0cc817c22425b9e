package dev.logkv.tests.seeded;

import java.util.ArrayList;
import java.util.List;

/**
 * The catalog of deliberate bugs that {@link SeededBugTest} compiles into the engine, grouped by
 * subsystem. In each group, the cheapest to detect come first.
 */
public final class SeededBugs {

    private SeededBugs() {}

    static List<SeededBug> all() {
        List<SeededBug> all = new ArrayList<>();
        all.addAll(ofTheLog());
        all.addAll(ofRecovery());
        all.addAll(ofTheManifest());
        all.addAll(ofTables());
        all.addAll(ofMerging());
        all.addAll(ofLargeValues());
        all.addAll(ofTransactions());
        all.addAll(ofCopies());
        all.addAll(ofHolds());
        all.addAll(ofBackups());
        all.addAll(ofLoads());
        all.addAll(YearBugs.all());
        all.addAll(SkipBugs.all());
        all.addAll(ofCompression());
        all.addAll(PolicyBugs.all());
        return all;
    }

    public static SeededBug named(String name) {
        return all().stream()
                .filter(bug -> bug.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no bug " + name));
    }

    /** Bugs that lose or alter acknowledged writes. */
    private static List<SeededBug> ofTheLog() {
        return List.of(
                SeededBug.of(
                        "synced writes are acknowledged without a force",
                        "store/write/Appender.java",
                        "measures.sync(\"write\"); try { log.fsync();",
                        "measures.sync(\"write\"); try { log.unsyncedBytes();",
                        "crash puts, durable"),
                SeededBug.of(
                        "synced writes are visible before they are forced",
                        "store/write/DurableWrites.java",
                        "appender.fsyncStaged();",
                        """
                        state.publish(log.nextSequence() - 1);
                        appender.fsyncStaged();\
                        """,
                        "faults puts, durable#38"),
                SeededBug.of(
                        "a force that fails is ignored",
                        "log/Log.java",
                        "newest.fsync();",
                        "try { newest.fsync(); } catch (IOException e) { }",
                        "faults puts, durable#39"),
                SeededBug.of(
                        "a force that fails is tried again and believed",
                        "log/Segment.java",
                        "file.fsync(bytes.asSlice(syncedBytes, unsyncedEnd(used) - syncedBytes));",
                        "try { file.fsync(); } catch (IOException e) { file.fsync(); }",
                        "faults puts, durable#39"),
                SeededBug.of(
                        "what was stored through a mapping is left to a force of the channel",
                        "log/Segment.java",
                        "file.fsync(bytes.asSlice(syncedBytes, unsyncedEnd(used) - syncedBytes));",
                        "file.fsync();",
                        "elsewhere puts of both kinds"),
                SeededBug.of(
                        "a sealed segment is not forced",
                        "log/Log.java",
                        "fsyncSealed(sealed);",
                        "",
                        "crash rolls"),
                SeededBug.of(
                        "a record says that one byte too much is durable",
                        "log/Log.java",
                        "Math.max(durablePosition, position)",
                        "Math.max(durablePosition, position + 1)",
                        "crash puts of both kinds#3"),
                SeededBug.of(
                        "a segment gets its name before its bytes are durable",
                        "log/retention/SegmentFactory.java",
                        """
                        file.fsync(bytes.asSlice(0, SegmentHeader.BYTES));
                        directory.rename\
                        """,
                        "directory.rename",
                        "crash rolls"),
                SeededBug.of(
                        "the name of a new segment is not synced",
                        "log/retention/SegmentFactory.java",
                        """
                        directory.rename(unfinished, SegmentFiles.name(number));
                        name = SegmentFiles.name(number);
                        directory.sync();\
                        """,
                        """
                        directory.rename(unfinished, SegmentFiles.name(number));
                        name = SegmentFiles.name(number);\
                        """,
                        "crash rolls"),
                SeededBug.of(
                        "a recycled segment gets its name before it has lost its old header",
                        "log/retention/SegmentFactory.java",
                        "file.fsyncFirst(bytes, SegmentHeader.BYTES);",
                        "",
                        "crash flushes",
                        "crash merges down the levels"),
                SeededBug.of(
                        "a segment is chained to the wrong end of the one before",
                        "log/Log.java",
                        """
                        active.usedBytes(),
                        active.lastChecksum());\
                        """,
                        """
                        active.usedBytes() - 1,
                        active.lastChecksum());\
                        """,
                        "crash rolls"));
    }

    /** Bugs that misorder a bulk load relative to other writes. */
    private static List<SeededBug> ofLoads() {
        return List.of(
                SeededBug.of(
                        "what is written after a bulk load counts as older",
                        "store/write/ActiveSegment.java",
                        "LogAnchor anchor = log.nextAfterLoad(sequence + 1);",
                        "LogAnchor anchor = log.nextAfterLoad(log.nextSequence());",
                        "model"));
    }

    /** Bugs in log recovery after a crash. */
    private static List<SeededBug> ofRecovery() {
        return List.of(
                SeededBug.of(
                        "a record's checksum is not looked at",
                        "log/RecordScanner.java",
                        "if (actual != expected) {",
                        "if (actual != expected && length < 0) {",
                        "crash puts, buffered",
                        "damage of the log"),
                SeededBug.of(
                        "zeros are read as a record without operations",
                        "log/RecordScanner.java",
                        "if (length == 0) {",
                        """
                        if (length == 0
                        && Zeros.isZero(
                        bytes, offset, offset + RecordFormat.HEADER_BYTES)) {
                            operations = 0;
                            end = offset + RecordFormat.HEADER_BYTES;
                            return true;
                        }
                        if (length == 0) {\
                        """,
                        "crash rolls",
                        "damage of the log"),
                SeededBug.of(
                        "damage to what was durable is cut off as a torn tail",
                        "log/recovery/LogInspection.java",
                        "if (witnessed > corruption.position()) {",
                        "if (witnessed > corruption.position() + Integer.MAX_VALUE) {",
                        "damage of the log"),
                SeededBug.of(
                        "a torn tail is refused as damage",
                        "log/recovery/LogInspection.java",
                        "if (witnessed > corruption.position()) {",
                        "if (witnessed >= 0) {",
                        "crash puts, buffered"),
                SeededBug.of(
                        "a hole in the chain of segments is stepped over",
                        "log/recovery/LogInspection.java",
                        """
                        if (!scanned.isEmpty() && !continues(header, scanned.getLast())) {
                            return;\
                        """,
                        """
                        if (scanned.size() > Integer.MAX_VALUE - 1) {
                            continues(header, scanned.getLast());
                            return;\
                        """,
                        "crash rolls"),
                SeededBug.of(
                        "what lies behind a torn record is not filled with zeros",
                        "log/recovery/TornTailRepair.java",
                        "if (!last.scanner().isZeroToLimit()) {",
                        "if (last.scanner().end() < 0) {",
                        "crash puts over pages#3"),
                SeededBug.of(
                        "records behind a hole are not looked for",
                        "log/recovery/LogInspection.java",
                        "boolean isFollowed = !scanner.isZeroToLimit() && scanner.isFollowed();",
                        "boolean isFollowed = scanner.end() < 0;",
                        "damage of the log"),
                SeededBug.of(
                        "segments behind a cut stay",
                        "log/recovery/TornTailRepair.java",
                        "if (image.number() > last.number()) {",
                        "if (image.number() < 0) {",
                        "crash rolls"),
                SeededBug.of(
                        "what recovery has read is not made durable",
                        "log/recovery/TornTailRepair.java",
                        "makeDurable(scanned, inspection.durablePosition());",
                        "",
                        "crash rolls#10"),
                SeededBug.of(
                        "recovery forces what it has read, but does not write it again",
                        "log/recovery/TornTailRepair.java",
                        "image.writeAgain(from, piece);",
                        "",
                        "faults puts, durable#39"));
    }

    /** Bugs that make the manifest disagree with the live files. */
    private static List<SeededBug> ofTheManifest() {
        return List.of(
                SeededBug.of(
                        "an edit is not forced",
                        "tree/version/ManifestFile.java",
                        """
                        file.fsync();
                        end += record.length;\
                        """,
                        "end += record.length;",
                        "crash flushes"),
                SeededBug.of(
                        "a manifest gets its name before its bytes are durable",
                        "tree/version/ManifestFile.java",
                        """
                        file.fsync();
                        directory.rename\
                        """,
                        "directory.rename",
                        "crash create a store"),
                SeededBug.of(
                        "the name of a new manifest is not synced",
                        "tree/version/ManifestFile.java",
                        "directory.sync();",
                        "",
                        "crash create a store"),
                SeededBug.of(
                        "the old manifest is deleted before there is a new one",
                        "tree/version/Manifest.java",
                        "lastFile++;",
                        """
                        for (String name : older) {
                            directory.delete(name);
                        }
                        older.clear();
                        lastFile++;\
                        """,
                        "crash create a store",
                        "crash closed and opened"),
                SeededBug.of(
                        "a force of an edit that fails is ignored",
                        "tree/version/ManifestFile.java",
                        """
                        file.fsync();
                        end += record.length;\
                        """,
                        """
                        try { file.fsync(); } catch (IOException e) { }
                        end += record.length;\
                        """,
                        "faults flushes#70"),
                SeededBug.of(
                        "recovery deletes files without a new manifest",
                        "store/StoreOpener.java",
                        """
                        manifest.rollBegun();
                        return true;\
                        """,
                        """
                        if (directory.freeBytes() < 0) { throw new IOException(); }
                        return true;\
                        """,
                        "faults flushes#103",
                        "faults tables closed and opened"),
                SeededBug.of(
                        "an edit's checksum is not looked at",
                        "tree/version/ManifestScanner.java",
                        "return expected == actual",
                        "return expected == actual || length > 0",
                        "damage of the manifest"),
                SeededBug.of(
                        "damage in the middle of a manifest is taken for its end",
                        "tree/version/ManifestScanner.java",
                        "if (isRecordAfter()) {",
                        "if (isRecordAfter() && end < 0) {",
                        "damage of the manifest"));
    }

    /** Bugs that leave a table unsynced or read it incorrectly. */
    private static List<SeededBug> ofTables() {
        return List.of(
                SeededBug.of(
                        "a table is not forced",
                        "table/write/TableWriter.java",
                        "if (isSynced) {",
                        "if (!isSynced) {",
                        "crash flushes"),
                SeededBug.of(
                        "the name of a new table is not synced before the manifest lists it",
                        "store/background/TableSet.java",
                        """
                            directory.sync();
                        } catch (Throwable failure) {
                            closeAgain(outcome);\
                        """,
                        """
                        } catch (Throwable failure) {
                            closeAgain(outcome);\
                        """,
                        "crash flushes"),
                SeededBug.of(
                        "merged tables are deleted before the edit is durable",
                        "store/background/TableSet.java",
                        """
                        try {
                            manifest.install(outcome.edit());\
                        """,
                        """
                        Version next = manifest.version().apply(outcome.edit());
                        for (long number : open.keySet()) {
                            if (next.runs().stream()
                            .noneMatch(run -> run.table(number) != null)) {
                                directory.delete(TableFiles.name(number));
                            }
                        }
                        try {
                            manifest.install(outcome.edit());\
                        """,
                        "crash merges down the levels"),
                SeededBug.of(
                        "checksums of pieces are not looked at",
                        "table/piece/PieceLoader.java",
                        "header == null || !matches(",
                        "header == null || offset < 0 && !matches(",
                        "damage of tables"),
                SeededBug.of(
                        "older runs are read before newer ones",
                        "store/read/KeySearch.java",
                        "runs[i].tableFor(",
                        "runs[runs.length - 1 - i].tableFor(",
                        "crash flushes",
                        "crash merges down the levels"),
                SeededBug.of(
                        "a get does not see range deletions in tables",
                        "store/read/KeySearch.java",
                        "written < covering",
                        "written < covering - Long.MAX_VALUE",
                        "model",
                        "crash ranges deleted"));
    }

    /** Bugs that make compaction drop too much or too little. */
    private static List<SeededBug> ofMerging() {
        return List.of(
                SeededBug.of(
                        "a tombstone goes though something older lies below",
                        "tree/compaction/Retention.java",
                        "boolean settled = nothingBelow && stripe == 0;",
                        "boolean settled = stripe == 0;",
                        "crash merges down the levels",
                        "model"),
                SeededBug.of(
                        "an expired value goes though something older lies below",
                        "tree/compaction/Retention.java",
                        "return settled ? Fate.EXPIRED : Fate.KEPT_AS_TOMBSTONE;",
                        "return Fate.EXPIRED;",
                        "model",
                        "crash expired in tables"),
                SeededBug.of(
                        "snapshots are not respected",
                        "tree/compaction/Retention.java",
                        "stripe == lastStripe && stripe < stripes.count()",
                        "stripe < stripes.count()",
                        "crash merged under snapshots",
                        "model"),
                SeededBug.of(
                        "what a range deletion covers is kept when the deletion goes",
                        "tree/compaction/Retention.java",
                        "if (anyDeletions && stripe < stripes.count() && isCovered(operation, sequence, stripe)) {",
                        "if (anyDeletions && stripe > stripes.count() && isCovered(operation, sequence, stripe)) {",
                        "crash ranges deleted",
                        "model"),
                SeededBug.of(
                        "a merge forgets to choose again when a source has ended",
                        "base/entry/MergingCursor.java",
                        """
                        size--;
                        second = 0;\
                        """,
                        "size--;",
                        "model",
                        "crash merges in steps"));
    }

    /** Bugs that delete a value in the value log, leave it unsynced, or read the wrong one. */
    private static List<SeededBug> ofLargeValues() {
        return List.of(
                SeededBug.of(
                        "a segment is not forced before tables point to it",
                        "store/background/FlushTask.java",
                        "if (flusher.leavesValuesIn(source)) { writePath.fsyncSealed(segment); }",
                        "",
                        "crash large values",
                        "faults large values"),
                SeededBug.of(
                        "a segment that values were moved into is not forced",
                        "log/values/ValueSegmentWriter.java",
                        """
                        file.fsync();
                        finished = true;\
                        """,
                        "finished = true;",
                        "crash large values"),
                SeededBug.of(
                        "a segment of the log is used again although tables point to it",
                        "store/background/TableSet.java",
                        "boolean stays = segments.isOpen(number);",
                        "boolean stays = segments.isOpen(number) && number < 0;",
                        "model",
                        "crash large values"),
                SeededBug.of(
                        "recovery deletes segments of the log that tables point to",
                        "store/StoreOpener.java",
                        ".filter(number -> !tables.listsSegment(number))",
                        "",
                        "crash large values"),
                SeededBug.of(
                        "a segment that values were moved out of goes while readers have it",
                        "store/write/Reclaimer.java",
                        "case Retired.Values values -> view.holds(values.segment());",
                        "case Retired.Values values -> view.holds(values.segment()) && view.version() == null;",
                        "model#4"),
                SeededBug.of(
                        "a segment with a single value left goes",
                        "tree/version/VersionBuilder.java",
                        "if (count > 0) {",
                        "if (count > 1) {",
                        "crash large values",
                        "model"),
                SeededBug.of(
                        "a moved value is read where it was",
                        "tree/compaction/ValueOutput.java",
                        "table.addSeparated(operation, sequence, target.id(), moved, checksum);",
                        "table.addSeparated(operation, sequence, target.id(), offset, checksum);",
                        "crash large values",
                        "model"),
                SeededBug.of(
                        "the copy of a value is not checked against its checksum",
                        "log/values/ValueSegment.java",
                        "if (actual != expected) {",
                        "if (actual != expected && offset < 0) {",
                        "damage of values"));
    }

    /** Bugs that give a transaction wrong reads or miss a conflict. */
    private static List<SeededBug> ofTransactions() {
        return List.of(
                SeededBug.of(
                        "only the keys that a transaction has read are checked, not the ranges",
                        "store/read/ReadSet.java",
                        "return keys.contains(key) || ranges.contains(key);",
                        "return keys.contains(key);",
                        "transactions"),
                SeededBug.of(
                        "a transaction is not checked against the batches of its own group",
                        "store/write/Commit.java",
                        "return !reads.isEmpty() && staged.keys().mayChange(reads);",
                        "return false;",
                        "transactions"),
                SeededBug.of(
                        "tables are not asked for what has changed",
                        "store/read/ConflictChecker.java",
                        "|| inTables(view, reads, since)",
                        "",
                        "transactions"),
                SeededBug.of(
                        "merges do not know of transactions",
                        "store/read/Readers.java",
                        "all.add(Math.min(pin.sequence, visible));",
                        "all.add(pin.millis == Pin.NONE ? pin.sequence : visible);",
                        "transactions"),
                SeededBug.of(
                        "a compaction misses the snapshots behind a closed reader",
                        "store/read/Readers.java",
                        "newest[at] = pin.older;",
                        "newest[at] = pin.older != null && pin.older.view == null ? null : pin.older;",
                        "model"),
                SeededBug.of(
                        "a view is freed under a cursor",
                        "store/read/Readers.java",
                        "pin.view != null && live.add(pin.view)",
                        "pin.view != null && pin.watch == null && live.add(pin.view)",
                        "model",
                        "cursors"),
                SeededBug.of(
                        "merges drop what has expired since a transaction began",
                        "store/read/Readers.java",
                        "visit(pin -> earliest[0] = Math.min(earliest[0], pin.millis));",
                        "",
                        "transactions"),
                SeededBug.of(
                        "ranges that a transaction has deleted show through",
                        "store/OwnWrites.java",
                        "Gap.hidden(place, end)",
                        "Gap.hidden(place, place.successor())",
                        "transactions"));
    }

    /** Bugs that make a checkpoint incomplete, or let it contain writes that the source loses. */
    private static List<SeededBug> ofCopies() {
        return List.of(
                SeededBug.of(
                        "the log is not forced before it is copied",
                        "store/checkpoint/Checkpointer.java",
                        "groupCommit.sync();",
                        "",
                        "crash copied while open"),
                SeededBug.of(
                        "the copy of the last segment is not forced",
                        "store/checkpoint/NewStore.java",
                        "copies.fsync(last::fsync);",
                        "",
                        "crash copied while open"),
                SeededBug.of(
                        "the names of copied files are not synced",
                        "store/checkpoint/NewStore.java",
                        "copies.fsync(target::sync);",
                        "",
                        "crash copied while open"));
    }

    /** Bugs that lose or tear parts of the log that a consumer still needs. */
    private static List<SeededBug> ofHolds() {
        return List.of(
                SeededBug.of(
                        "a segment that is held is not forced before its flush is installed",
                        "store/background/FlushTask.java",
                        "if (finished.isHeldNow()) {",
                        "if (segment == null) {",
                        "holds"),
                SeededBug.of(
                        "a hold gets its name before its bytes are durable",
                        "base/fs/Directory.java",
                        "file.fsync();",
                        "",
                        "holds"),
                SeededBug.of(
                        "an open deletes what is held",
                        "log/retention/FinishedSegments.java",
                        "if (!isHeldNow()) {",
                        "if (isHeldNow() || !isHeld()) {",
                        "holds"),
                SeededBug.of(
                        "a reader of the log gives out what can still be lost",
                        "log/tailing/BatchReader.java",
                        "Math.max(durablePosition, ahead.record().durablePosition())",
                        "Math.max(durablePosition, ahead.endPosition())",
                        "readers"));
    }

    /** Bugs that leave a backup or a restored store incomplete. */
    private static List<SeededBug> ofBackups() {
        return List.of(
                SeededBug.of(
                        "a backup is there before the names of the files that it needs",
                        "base/fs/Directory.java",
                        "throw failure; } sync();",
                        "throw failure; }",
                        "backups made"),
                SeededBug.of(
                        "what a segment of the log has grown by in a backup is not forced",
                        "base/fs/Directory.java",
                        "file.fsync();",
                        "",
                        "backups made"),
                SeededBug.of(
                        "the head of the backups is deleted before its successor is durable",
                        "backup/repository/HeadChain.java",
                        "if (!create(next)) { throw fenced(); }",
                        "storage.delete(List.of(current.name())); if (!create(next)) { throw fenced(); }",
                        "backups deleted"),
                SeededBug.of(
                        "a restored store is there before its files are durable",
                        "backup/restore/StoreRestore.java",
                        "file.fsync(); return file;",
                        "return file;",
                        "backups restored"));
    }

    /** Bugs in compressed tables. */
    private static List<SeededBug> ofCompression() {
        return List.of(
                SeededBug.of(
                        "the values of a piece are not checked against their checksum",
                        "table/piece/StoredPiece.java",
                        "if (!matches(access) &&",
                        "if (!matches(access) && offset() < 0 &&",
                        "damage of tables"),
                SeededBug.of(
                        "a get in a compressed table misses old versions in later pieces",
                        "table/PointLookup.java",
                        "if (found != Piece.CONTINUED) {",
                        "if (found != Long.MAX_VALUE) {",
                        "compressed"));
    }
}
