package dev.logkv.kafka.streams;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.internals.ProcessorRecordContext;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.test.InternalMockProcessorContext;
import org.jspecify.annotations.Nullable;

/** The context of one Kafka Streams task, for testing state stores without a topology. */
final class TaskFixture {

    static final TopicPartition CHANGELOG = new TopicPartition("changelog", 0);

    final Path directory;
    final InternalMockProcessorContext<?, ?> context;

    /**
     * @param instance the directory of the instance
     * @param configuration pairs of names and values
     */
    TaskFixture(Path instance, String task, String... configuration) {
        Map<String, Object> settings = new HashMap<>();
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, "application");
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "localhost:1");
        for (int i = 0; i < configuration.length; i += 2) {
            settings.put(configuration[i], configuration[i + 1]);
        }
        directory = instance.resolve(task);
        context =
                new InternalMockProcessorContext<>(
                        directory.toFile(),
                        Serdes.ByteArray(),
                        Serdes.ByteArray(),
                        new StreamsConfig(settings));
    }

    /** Opens a store, as Kafka Streams does when the task is assigned. */
    <S extends StateStore> S open(S store) {
        store.init(context, store);
        return store;
    }

    /** Sets the offset of the input record that is being processed. */
    void process(long offset) {
        context.setRecordContext(
                new ProcessorRecordContext(0, offset, 0, "input", new RecordHeaders()));
    }

    void restore(String store, String key, @Nullable String value) {
        context.restore(
                store,
                List.of(
                        new KeyValue<>(
                                key.getBytes(UTF_8),
                                value == null ? null : value.getBytes(UTF_8))));
    }

    /**
     * Simulates a crash by taking a point-in-time copy of an instance's directory while its stores
     * are open.
     */
    static Path crash(Path instance, Path copy) {
        try {
            while (!isCopied(instance, copy)) {
                Utils.delete(copy.toFile());
            }
            return copy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Copies all files, and returns whether none was created or deleted meanwhile. Otherwise the
     * manifest may reference a file that was not copied.
     */
    private static boolean isCopied(Path instance, Path copy) throws IOException {
        try {
            List<Path> files = filesIn(instance);
            for (Path file : files) {
                Path target = copy.resolve(instance.relativize(file).toString());
                Files.createDirectories(Objects.requireNonNull(target.getParent()));
                Files.copy(file, target);
            }
            return files.equals(filesIn(instance));
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /**
     * Lists all files, manifests first, so that the copy has no edits that are newer than the other
     * files.
     */
    private static List<Path> filesIn(Path instance) throws IOException {
        try (Stream<Path> files = Files.walk(instance)) {
            return files.filter(Files::isRegularFile)
                    .sorted(
                            Comparator.comparing(
                                            (Path file) -> !file.toString().endsWith(".manifest"))
                                    .thenComparing(Comparator.naturalOrder()))
                    .toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    static Bytes key(String text) {
        return Bytes.wrap(text.getBytes(UTF_8));
    }

    static byte[] value(String text) {
        return text.getBytes(UTF_8);
    }

    /** Returns all entries as "key=value", and closes the iterator. */
    static List<String> entries(KeyValueIterator<?, byte[]> entries) {
        try (entries) {
            List<String> found = new ArrayList<>();
            while (entries.hasNext()) {
                KeyValue<?, byte[]> entry = entries.next();
                Object key =
                        entry.key instanceof Bytes bytes
                                ? new String(bytes.get(), UTF_8)
                                : entry.key;
                found.add(key + "=" + new String(entry.value, UTF_8));
            }
            return found;
        }
    }
}
