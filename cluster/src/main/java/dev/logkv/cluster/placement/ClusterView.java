package dev.logkv.cluster.placement;

import dev.logkv.cluster.base.NodeClock;

/**
 * What this node knows about its cluster: the newest placement that it has seen, the members'
 * reports and their clocks. Any of it may be stale. Thread-safe.
 */
public final class ClusterView {
    private final String id;
    private final NodeClock clock;
    private final Reports reports;
    private final Clocks clocks;
    private volatile Placement placement;
    private volatile boolean isStopping;

    public ClusterView(String id, Placement placement, NodeClock clock) {
        this.id = id;
        this.placement = placement;
        this.clock = clock;
        reports = new Reports(clock);
        clocks = new Clocks(clock);
    }

    /** Returns this node's id. */
    public String id() {
        return id;
    }

    public Placement placement() {
        return placement;
    }

    public Reports reports() {
        return reports;
    }

    public Clocks clocks() {
        return clocks;
    }

    /** Returns false if this node is stopping or its clock is wrong. */
    public boolean mayLead() {
        return !isStopping && clocks.agrees(clock.millis(), true);
    }

    /** Replaces the placement with a newer, committed one. */
    public void setPlacement(Placement next) {
        placement = next;
    }

    /** Notes that this node is stopping, and so must not lead again. */
    public void beginStop() {
        isStopping = true;
    }
}
