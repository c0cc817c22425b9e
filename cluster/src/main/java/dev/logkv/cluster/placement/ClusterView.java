package dev.logkv.cluster.placement;

import dev.logkv.cluster.base.Activity;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.server.spi.Topology;

/**
 * What this node knows about its cluster: the newest placement that it has seen, the members'
 * reports and their clocks. Any of it may be stale. Thread-safe.
 */
public final class ClusterView {
    private final String id;
    private final NodeClock clock;
    private final Reports reports;
    private final Clocks clocks;
    private final ReplicaTracker tracker;
    private final FsyncLatency fsyncs;
    private final Activity activity = new Activity();
    private volatile Placement placement;
    private volatile boolean isStopping;

    public ClusterView(String id, Placement placement, NodeClock clock) {
        this.id = id;
        this.placement = placement;
        this.clock = clock;
        reports = new Reports(clock, activity);
        clocks = new Clocks(clock);
        tracker = new ReplicaTracker(reports, clocks, clock);
        fsyncs = new FsyncLatency(clock);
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

    public ReplicaTracker tracker() {
        return tracker;
    }

    public FsyncLatency fsyncs() {
        return fsyncs;
    }

    public Activity activity() {
        return activity;
    }

    public boolean isStopping() {
        return isStopping;
    }

    /**
     * Returns whether this node's clock shows the cluster's agreed time, or is the only known
     * clock.
     */
    public boolean trustsClock() {
        Clocks.Time time = clocks.time(clock.millis(), true);
        return time != null && time.isOwn();
    }

    /**
     * Returns whether this node is fit to lead: it is not stopping, its clock is trusted, and its
     * disk is not slow.
     */
    public boolean mayLead() {
        return !isStopping && trustsClock() && fsyncs.millis() < Topology.Member.SLOW_FSYNC_MILLIS;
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
