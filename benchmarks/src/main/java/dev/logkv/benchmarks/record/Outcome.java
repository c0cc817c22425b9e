package dev.logkv.benchmarks.record;

import static java.util.Objects.requireNonNullElse;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The stored result of a part.
 *
 * @param arguments its arguments, without the directories
 * @param setup its build and machine; null in the records up to 0.7.0
 * @param programs the versions of the external programs that it used
 * @param started when it started, in UTC
 * @param seconds how long it took
 * @param stolenPercent the steal time while it ran, in percent of all CPU time; null in the records
 *     before 0.7.0
 * @param exit its exit code
 * @param summary its tables in Markdown; a failed part has those that it completed
 * @param results its raw results
 */
record Outcome(
        List<String> arguments,
        @Nullable Setup setup,
        Map<String, String> programs,
        String started,
        long seconds,
        @Nullable Integer stolenPercent,
        int exit,
        String summary,
        JsonNode results) {

    private static final int DISTURBING_PERCENT = 3;

    boolean succeeded() {
        return exit == 0;
    }

    /**
     * Returns whether this benchmark's results are unreliable because of steal time, which is CPU
     * time that the host withheld from this virtual machine.
     */
    boolean wasDisturbed() {
        return stolenPercent != null && stolenPercent >= DISTURBING_PERCENT;
    }

    /**
     * Returns whether the record should keep this outcome instead of a later run of the same part.
     * It keeps a disturbed outcome if the later run failed or had more steal time.
     */
    boolean outranks(Outcome repeated) {
        return succeeded()
                && wasDisturbed()
                && (!repeated.succeeded()
                        || requireNonNullElse(repeated.stolenPercent, 0)
                                > requireNonNullElse(stolenPercent, 0));
    }
}
