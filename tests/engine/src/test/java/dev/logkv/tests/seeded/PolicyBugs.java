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
                        "tree/compaction/policy/Liveness.java",
                        result,
                        "return new TableGarbage(Bytes.NONE, shadowed, unflushed);",
                        12),
                bug(
                        "what newer runs shadow is no garbage",
                        "tree/compaction/policy/Liveness.java",
                        result,
                        "return new TableGarbage(own, Bytes.NONE, unflushed);",
                        0),
                bug(
                        "what memtables shadow is no garbage",
                        "tree/compaction/policy/Liveness.java",
                        result,
                        "return new TableGarbage(own, shadowed, Bytes.NONE);",
                        3),
                bug(
                        "separated values are no garbage",
                        "tree/compaction/policy/Liveness.java",
                        "new Bytes(0, bytes)",
                        "Bytes.NONE",
                        8),
                bug(
                        "value segments have no garbage",
                        "tree/compaction/policy/Reclamation.java",
                        "gain += Relocation.reclaimable(segment);",
                        "",
                        1),
                bug(
                        "snapshots keep no garbage",
                        "store/background/GarbageMeter.java",
                        "state.readers().sequences(),",
                        "new long[] {state.visibleSequence()},",
                        2),
                bug(
                        "nothing expires while the store is idle",
                        "store/background/CompactionTask.java",
                        "input.garbage().nextExpiryMillis()",
                        "Garbage.NEVER",
                        14),
                bug(
                        "rewriting costs nothing",
                        "tree/compaction/policy/Reclamation.java",
                        "return Math.max(0, table.properties().fileBytes() - dropped.inTable());",
                        "return 0;",
                        2),
                bug(
                        "no data is live",
                        "tree/compaction/policy/Reclamation.java",
                        "Math.max(1, stored - dead)",
                        "1",
                        2),
                bug(
                        "the write rate is zero",
                        "tree/compaction/policy/Pressure.java",
                        "return isShort || isExhausted() ? 0 : bytesPerSecond;",
                        "return 0;",
                        2));
    }

    private static SeededBug bug(
            String name, String source, String correct, String wrong, int scenario) {
        return SeededBug.of(name, source, correct, wrong, "space#" + scenario);
    }
}
