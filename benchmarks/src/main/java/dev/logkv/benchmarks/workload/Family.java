package dev.logkv.benchmarks.workload;

import dev.logkv.benchmarks.engine.Capability;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * A group of workloads that share a store. It runs in one JVM, or in several consecutive steps with
 * a JVM each.
 */
public interface Family {

    /** Returns its name. */
    String name();

    /** Returns the names of its workloads, in report order. */
    List<String> workloads();

    /** Returns the capabilities that an engine needs to run it. */
    default Set<Capability> needs() {
        return EnumSet.noneOf(Capability.class);
    }

    /** Returns the number of JVMs that use the store, one after another. */
    default int steps() {
        return 1;
    }

    /** Returns whether a step's JVM is killed, instead of exiting, when its work is done. */
    default boolean isKilled(int step) {
        return false;
    }

    /** Returns whether it runs with a memory limit that includes the page cache. */
    default boolean isLimited() {
        return false;
    }

    /** Returns whether the hardware baseline, the engine {@code limit}, also runs it. */
    default boolean hasLimit() {
        return false;
    }

    /** Returns the command that a step's JVM runs under, such as a tracer; empty for none. */
    default List<String> launcher(Plan plan, Path directory, int step) {
        return List.of();
    }

    /** Returns JVM flags that apply to every engine. */
    default List<String> jvmFlags() {
        return List.of();
    }

    /** Returns the maximum total size of the keys and values in its store. */
    default long dataBytes(Plan plan) {
        return (long) plan.entries() * Plan.ENTRY_BYTES;
    }

    /** Returns its value size. */
    default int valueBytes() {
        return Plan.VALUE_BYTES;
    }

    /** Runs one step. */
    void run(Session session, int step) throws IOException;
}
