package dev.logkv.tests.seeded;

import java.util.List;

/** Seeded bugs that each zero one input of the policy for reclaiming space. */
final class PolicyBugs {

    private PolicyBugs() {}

    static List<SeededBug> all() {
        String result = "return new TableGarbage(own, shadowed, unflushed);";
        return List.of(
                bug(
                        "expired entries and tombstones are no garbage",
                        "compaction/Liveness.java",
                        result,
                        "return new TableGarbage(Bytes.NONE, shadowed, unflushed);"),
                bug(
                        "what newer runs shadow is no garbage",
                        "compaction/Liveness.java",
                        result,
                        "return new TableGarbage(own, Bytes.NONE, unflushed);"),
                bug(
                        "what memtables shadow is no garbage",
                        "compaction/Liveness.java",
                        result,
                        "return new TableGarbage(own, shadowed, Bytes.NONE);"),
                bug(
                        "separated values are no garbage",
                        "compaction/Liveness.java",
                        "new Bytes(0, bytes)",
                        "Bytes.NONE"),
                bug(
                        "value segments have no garbage",
                        "compaction/Reclamation.java",
                        "gain += Relocation.reclaimable(segment);",
                        ""),
                bug(
                        "snapshots keep no garbage",
                        "tree/GarbageMeter.java",
                        "snapshots.sequences(),",
                        "new long[] {state.visibleSequence()},"),
                bug(
                        "nothing expires while the store is idle",
                        "tree/CompactionTask.java",
                        "input.garbage().nextExpiryMillis()",
                        "Garbage.NEVER"),
                bug(
                        "rewriting costs nothing",
                        "compaction/Reclamation.java",
                        "return Math.max(0, table.properties().fileBytes() - dropped.inTable());",
                        "return 0;"),
                bug(
                        "no data is live",
                        "compaction/Reclamation.java",
                        "Math.max(1, stored - dead)",
                        "1"),
                bug(
                        "the write rate is zero",
                        "compaction/Pressure.java",
                        "return isShort || isExhausted() ? 0 : bytesPerSecond;",
                        "return 0;"));
    }

    private static SeededBug bug(String name, String source, String correct, String wrong) {
        return SeededBug.of(name, source, correct, wrong, "space");
    }
}
