package dev.logkv.benchmarks.workload;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** A family that needs LogKV's own API, so no other engine runs it. */
abstract class LogKVFamily implements Family {

    private final String name;
    private final List<String> workloads;

    LogKVFamily(String name, List<String> workloads) {
        this.name = name;
        this.workloads = workloads;
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final List<String> workloads() {
        return workloads;
    }

    @Override
    public final Set<Capability> needs() {
        return EnumSet.of(Capability.LOGKV_API);
    }

    /** Opens the session's store with LogKV's default options. */
    static Engine open(Session session) {
        return session.kind()
                .openWithBackgroundSync(
                        session.directory(),
                        session.scale(session.plan().entries(), Plan.VALUE_BYTES));
    }

    /** Opens the session's store with LogKV's default options and fills it in random order. */
    static Subject openFilled(Session session) {
        Subject subject = Subject.of(open(session), session.plan());
        session.fill("load", subject, session.plan().entries());
        return subject;
    }
}
