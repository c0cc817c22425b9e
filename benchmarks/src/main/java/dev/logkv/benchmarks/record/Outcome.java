package dev.logkv.benchmarks.record;

import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * The stored result of a part.
 *
 * @param arguments its arguments, without the directories
 * @param programs the versions of the external programs that it used
 * @param started when it started, in UTC
 * @param seconds how long it took
 * @param exit its exit code
 * @param summary its tables in Markdown; a failed part has those that it completed
 * @param results its raw results
 */
record Outcome(
        List<String> arguments,
        Map<String, String> programs,
        String started,
        long seconds,
        int exit,
        String summary,
        JsonNode results) {

    boolean succeeded() {
        return exit == 0;
    }
}
