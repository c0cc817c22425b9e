package dev.logkv.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Range;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the JDK Flight Recorder events that a store emits. */
class FlightRecorderTest {

    private static final byte[] KEY = {1};
    private static final String PREFIX = "dev.logkv.";

    @TempDir private Path temp;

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
                .allSatisfy(
                        flush -> {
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
