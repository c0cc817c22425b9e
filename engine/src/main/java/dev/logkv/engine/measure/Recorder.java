package dev.logkv.engine.measure;

import jdk.jfr.FlightRecorder;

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
        return Presence.IS_IN_JVM && FlightRecorder.isInitialized() ? Loaded.EVENTS : NONE;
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

        private static final Recorder EVENTS = new FlightEvents();

        private Loaded() {}
    }
}
