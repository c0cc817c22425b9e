package dev.logkv.benchmarks.record;

import java.util.List;
import java.util.stream.Stream;

/** The record's command lines, for tests of the command that parses them. */
public final class RecordPlans {

    private RecordPlans() {}

    /** Returns the arguments of every part, at full scale and for a trial. */
    public static List<List<String>> commandLines() {
        return Parts.ALL.stream()
                .flatMap(part -> Stream.of(part.arguments(false, ""), part.arguments(true, "")))
                .toList();
    }
}
