package dev.logkv.engine.base.measure;

import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Threshold;

/**
 * The JDK Flight Recorder (JFR) event types. Their names are public and listed in
 * docs/reference/metrics.md. Only {@link Recorder} refers to this class, so that LogKV runs without
 * the module {@code jdk.jfr}.
 */
@SuppressWarnings("UnusedVariable") // the Flight Recorder reads the fields
final class FlightEvents implements Recorder {

    // Probes for {@code isEnabled}, so that no event is allocated while its type is disabled.
    // Creating them also initializes all event classes now, while Recorder can catch a failure.
    private static final Flush FLUSH = new Flush("");
    private static final Merge MERGE = new Merge("", "");
    private static final Sync SYNC = new Sync("", "");
    private static final Stall STALL = new Stall("", "");
    private static final Read READ = new Read("", "");

    @Override
    public Recorded flush(String store) {
        return FLUSH.isEnabled() ? begun(new Flush(store)) : Recorded.NONE;
    }

    @Override
    public Recorded compaction(String store, String plan) {
        return MERGE.isEnabled() ? begun(new Merge(store, plan)) : Recorded.NONE;
    }

    @Override
    public Recorded sync(String store, String cause) {
        return SYNC.isEnabled() ? begun(new Sync(store, cause)) : Recorded.NONE;
    }

    @Override
    public Recorded stall(String store, String cause) {
        return STALL.isEnabled() ? begun(new Stall(store, cause)) : Recorded.NONE;
    }

    @Override
    public Recorded read(String store, String operation) {
        return READ.isEnabled() ? begun(new Read(store, operation)) : Recorded.NONE;
    }

    private static Recorded begun(StoreEvent event) {
        event.begin();
        return event;
    }

    @Category("LogKV")
    @Threshold("10 ms")
    @StackTrace(false)
    private abstract static class StoreEvent extends Event implements Recorded {

        @Label("Store")
        final String store;

        StoreEvent(String store) {
            this.store = store;
        }
    }

    @Name("dev.logkv.Flush")
    @Label("Flush")
    @Description("A memtable was flushed to tables")
    private static final class Flush extends StoreEvent {

        @Label("Written")
        @DataAmount
        long bytes;

        @Label("Tables")
        int tables;

        Flush(String store) {
            super(store);
        }

        @Override
        public void ended(long bytes, int tables) {
            this.bytes = bytes;
            this.tables = tables;
            commit();
        }
    }

    @Name("dev.logkv.Merge")
    @Label("Merge")
    @Description("A compaction step")
    private static final class Merge extends StoreEvent {

        @Label("Plan")
        final String plan;

        @Label("Written")
        @DataAmount
        long bytes;

        @Label("Tables")
        int tables;

        Merge(String store, String plan) {
            super(store);
            this.plan = plan;
        }

        @Override
        public void ended(long bytes, int tables) {
            this.bytes = bytes;
            this.tables = tables;
            commit();
        }
    }

    @Name("dev.logkv.Sync")
    @Label("Sync")
    @Description("An fsync of the log")
    private static final class Sync extends StoreEvent {

        @Label("Cause")
        final String cause;

        @Label("Synced")
        @DataAmount
        long bytes;

        Sync(String store, String cause) {
            super(store);
            this.cause = cause;
        }

        @Override
        public void ended(long bytes, int tables) {
            this.bytes = bytes;
            commit();
        }
    }

    @Name("dev.logkv.Stall")
    @Label("Stall")
    @Description("A write stall")
    @StackTrace
    private static final class Stall extends StoreEvent {

        @Label("Cause")
        final String cause;

        Stall(String store, String cause) {
            super(store);
            this.cause = cause;
        }

        @Override
        public void ended(long bytes, int tables) {
            commit();
        }
    }

    @Name("dev.logkv.Read")
    @Label("Slow Read")
    @Description("A sampled read that was slow")
    @StackTrace
    private static final class Read extends StoreEvent {

        @Label("Operation")
        final String operation;

        @Label("Read")
        @DataAmount
        long bytes;

        Read(String store, String operation) {
            super(store);
            this.operation = operation;
        }

        @Override
        public void ended(long bytes, int tables) {
            this.bytes = bytes;
            commit();
        }
    }
}
