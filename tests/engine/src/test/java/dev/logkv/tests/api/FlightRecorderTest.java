package dev.logkv.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Range;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the JDK Flight Recorder events that a store emits. */
@Tag("slow")
@Tag("portable")
class FlightRecorderTest {

    private static final byte[] KEY = {1};
    private static final String PREFIX = "dev.logkv.";

    @TempDir private Path temp;

    /** An initializer that has run out of memory leaves its class in this state. */
    @Test
    void store_withAnUnusableEventClass_keepsWorking(@TempDir Path store) throws Exception {
        FlightRecorder.getFlightRecorder();
        var refusals = new AtomicInteger();
        URL[] engine = {LogKV.class.getProtectionDomain().getCodeSource().getLocation()};
        var loader = // not closed: the engine's threads may still load classes
                new URLClassLoader(engine, ClassLoader.getPlatformClassLoader()) {
                    @Override
                    protected Class<?> findClass(String name) throws ClassNotFoundException {
                        if (name.endsWith("FlightEvents$Flush")) {
                            refusals.incrementAndGet();
                            throw new NoClassDefFoundError("Could not initialize class " + name);
                        }
                        return super.findClass(name);
                    }
                };
        Class<?> api = loader.loadClass(LogKV.class.getName());
        byte[] bytes = {1};

        try (var db = (AutoCloseable) api.getMethod("open", Path.class).invoke(null, store)) {
            api.getMethod("put", byte[].class, byte[].class).invoke(db, bytes, bytes);
            api.getMethod("compact").invoke(db);
            assertThat(api.getMethod("get", byte[].class).invoke(db, bytes)).isEqualTo(bytes);
        }
        assertThat(refusals).hasPositiveValue();
    }

    @Test
    void recording_withoutThresholds_hasWhatTheStoreHasDone() throws IOException {
        Path store = temp.toRealPath().resolve("store");
        List<RecordedEvent> events;
        try (Recording recording = new Recording()) {
            for (String name : List.of("Flush", "Merge", "Sync", "Stall", "Read")) {
                recording.enable(PREFIX + name).withoutThreshold();
            }
            recording.start();
            try (LogKV db = LogKV.open(store)) {
                db.put(KEY, new byte[100], Durability.SYNC);
                db.get(KEY);
                try (Cursor cursor = db.scan(Range.all())) {
                    cursor.next();
                }
                db.flush();
                db.put(KEY, new byte[200]);
                db.compact();
            }
            recording.stop();
            Path file = temp.resolve("recording.jfr");
            recording.dump(file);
            events =
                    RecordingFile.readAllEvents(file).stream()
                            .filter(event -> event.getEventType().getName().startsWith(PREFIX))
                            .filter(event -> event.getString("store").equals(store.toString()))
                            .toList();
        }

        List<RecordedEvent> flushes = named(events, "Flush");
        assertThat(flushes).hasSize(2);
        assertThat(flushes)
                .allSatisfy(flush -> {
                    assertThat(flush.getInt("tables")).isEqualTo(1);
                    assertThat(flush.getLong("bytes")).isPositive();
                });
        assertThat(named(events, "Merge"))
                .extracting(merge -> merge.getString("plan"))
                .contains("Merge");
        assertThat(named(events, "Sync"))
                .extracting(sync -> sync.getString("cause"))
                .contains("write");
        assertThat(named(events, "Read"))
                .extracting(read -> read.getString("operation") + " " + read.getLong("bytes"))
                .contains("get 100", "scan 0");
    }

    private static List<RecordedEvent> named(List<RecordedEvent> events, String name) {
        return events.stream()
                .filter(event -> event.getEventType().getName().equals(PREFIX + name))
                .toList();
    }
}
