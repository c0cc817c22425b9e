package dev.logkv.benchmarks.record;

import dev.logkv.benchmarks.suite.Machine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What all parts of a record have in common. A record is continued only with an equal setup.
 *
 * @param commit the build
 * @param trial whether the parts are shrunk; a trial may have uncommitted changes
 * @param trades the file of real trades, or empty for generated ones
 * @param machine the hardware, system and JDK, and the environment variables with JVM options
 */
record Setup(String commit, boolean trial, String trades, Map<String, String> machine) {

    private static final List<String> VARIABLES =
            List.of("LOGKV_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS");

    /** Describes this machine, with the file system of the stores' directory. */
    static Setup here(String commit, boolean trial, String trades, Path stores) throws IOException {
        var machine = new LinkedHashMap<>(Machine.describe(stores));
        VARIABLES.stream()
                .filter(System.getenv()::containsKey)
                .forEach(name -> machine.put(name, System.getenv().getOrDefault(name, "")));
        return new Setup(commit, trial, trades, machine);
    }
}
