package dev.logkv.kafka.streams.differential;

import java.util.function.Consumer;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.SessionWindow;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.VersionedKeyValueStore;
import org.apache.kafka.streams.state.WindowStore;

/** Writes every record to a store of each kind, however late it is. Operators never do that. */
final class StoreWriter extends ContextualProcessor<String, String, Void, Void> {

    private final Consumer<String> results;

    StoreWriter(Consumer<String> results) {
        this.results = results;
    }

    @Override
    public void process(Record<String, String> record) {
        KeyValueStore<String, String> plain = context().getStateStore("q-plain");
        WindowStore<String, String> windows = context().getStateStore("q-windows");
        SessionStore<String, String> sessions = context().getStateStore("q-sessions");
        VersionedKeyValueStore<String, String> versions = context().getStateStore("q-versions");
        String key = record.key();
        String value = record.value();
        long minute = record.timestamp() - record.timestamp() % 60_000;
        Windowed<String> session = new Windowed<>(key, new SessionWindow(minute / 2, minute));
        windows.put(key, value, minute);
        if (value == null) {
            sessions.remove(session);
            results.accept(
                    "out " + plain.delete(key) + " " + versions.delete(key, record.timestamp()));
        } else {
            sessions.put(session, value);
            results.accept(
                    "out "
                            + plain.putIfAbsent(key, value)
                            + " "
                            + versions.put(key, value, record.timestamp()));
        }
    }
}
