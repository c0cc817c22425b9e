package dev.logkv.engine.base.measure;

import dev.logkv.engine.base.task.SystemLog;
import jdk.jfr.FlightRecorder;
import org.jspecify.annotations.Nullable;

/**
 * A factory for JDK Flight Recorder (JFR) events that keeps the module {@code jdk.jfr} optional.
 * Each method returns {@link Recorded#NONE} if its event type is not being recorded, or if the JVM
 * lacks that module.
 */
interface Recorder {

    /** The no-op recorder. */
    Recorder NONE = new Recorder() {};

    /** Returns the JFR recorder if JFR is available and initialized, otherwise {@link #NONE}. */
    static Recorder present() {
        return Presence.IS_IN_JVM && FlightRecorder.isInitialized() ? Loaded.events() : NONE;
    }

    default Recorded flush(String store) {
        return Recorded.NONE;
    }

    default Recorded compaction(String store, String plan) {
        return Recorded.NONE;
    }

    default Recorded sync(String store, String cause) {
        return Recorded.NONE;
    }

    default Recorded stall(String store, String cause) {
        return Recorded.NONE;
    }

    default Recorded read(String store, String operation) {
        return Recorded.NONE;
    }

    /** Detects whether this JVM has the Flight Recorder. */
    final class Presence {

        private static final boolean IS_IN_JVM = isInJvm();

        private Presence() {}

        private static boolean isInJvm() {
            try {
                FlightRecorder.isInitialized();
                return true;
            } catch (LinkageError e) {
                return false;
            }
        }
    }

    /**
     * The lazy holder of the event classes, which are loaded only once JFR is initialized. Before
     * that, loading the first one would take up to half a second.
     */
    final class Loaded {

        private static volatile @Nullable Recorder events;

        private Loaded() {}

        private static Recorder events() {
            Recorder loaded = events;
            return loaded == null ? load() : loaded;
        }

        /**
         * Loads the event classes. If they fail to initialize, as they can on a full heap, logs a
         * warning and returns the no-op recorder.
         */
        private static synchronized Recorder load() {
            if (events == null) {
                try {
                    events = new FlightEvents();
                } catch (LinkageError e) {
                    events = NONE;
                    warn("LogKV records no Flight Recorder events until the JVM restarts: " + e);
                }
            }
            return events;
        }

        /**
         * Logs a warning on a new thread, because the logger is application code and the caller may
         * hold the write lock.
         */
        private static void warn(String message) {
            Thread.ofPlatform()
                    .daemon()
                    .name("logkv-log")
                    .start(() -> SystemLog.logNow(System.Logger.Level.WARNING, message));
        }
    }
}
