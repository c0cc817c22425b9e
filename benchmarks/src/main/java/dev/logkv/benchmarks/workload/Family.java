package dev.logkv.benchmarks.workload;

import dev.logkv.benchmarks.engine.Capability;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * A group of workloads that share a store. It runs in one JVM, or in several consecutive steps with
 * a JVM each.
 */
public abstract class Family {

    private final String name;
    private final List<String> workloads;
    private final Set<Capability> needs;

    Family(String name, List<String> workloads, Capability... needs) {
        this.name = name;
        this.workloads = workloads;
        this.needs = Set.of(needs);
    }

    /** Returns its name. */
    public final String name() {
        return name;
    }

    /** Returns the names of its workloads, in report order. */
    public final List<String> workloads() {
        return workloads;
    }

    /** Returns the capabilities that an engine needs to run it. */
    public final Set<Capability> needs() {
        return needs;
    }

    /** Returns the capabilities that it needs, and those that it uses if the engine has them. */
    public Set<Capability> uses() {
        return needs;
    }

    /** Returns the number of JVMs that use the store, one after another. */
    public int steps() {
        return 1;
    }

    /** Returns whether a step's JVM is killed, instead of exiting, when its work is done. */
    public boolean isKilled(int step) {
        return false;
    }

    /** Returns whether it runs with a memory limit that includes the page cache. */
    public boolean isLimited() {
        return false;
    }

    /** Returns the wrapper command to which a step's java command is appended, or an empty list. */
    public List<String> launcher(Plan plan, Path directory, int step) {
        return List.of();
    }

    /** Returns JVM flags that apply to every engine. */
    public List<String> jvmFlags() {
        return List.of();
    }

    /** Returns the maximum total size of the keys and values in its store. */
    public long dataBytes(Plan plan) {
        return (long) plan.entries() * Plan.ENTRY_BYTES;
    }

    /** Returns its value size. */
    public int valueBytes() {
        return Plan.VALUE_BYTES;
    }

    /** Runs one step. */
    public abstract void run(Session session, int step) throws IOException;
}
