package dev.logkv.kafka.streams;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Properties;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsException;

/**
 * Rejects Kafka Streams versions before 4.4. Every public entry point calls {@link #check} before
 * it touches an API that older versions lack.
 *
 * <p>Versions up to 4.2 do not let a store manage its changelog offsets. 4.3 does, but does not
 * commit a store when its uncommitted writes grow, so a transactional store would fill the heap.
 */
final class KafkaVersion {

    /**
     * Whether Kafka Streams is 4.4 or newer. This is detected from a field that 4.4 added, because
     * a repackaged jar may report no version or an unrelated one.
     */
    private static final boolean IS_SUPPORTED =
            Arrays.stream(StreamsConfig.class.getFields())
                    .anyMatch(field -> field.getName().equals("TRANSACTIONAL_STATE_STORES_CONFIG"));

    private KafkaVersion() {}

    /**
     * Checks that the Kafka Streams version is supported.
     *
     * @throws StreamsException if the Kafka Streams on the class path is older than 4.4
     */
    static void check() {
        if (!IS_SUPPORTED) {
            throw new StreamsException(
                    "LogKV's state stores need Kafka Streams 4.4 or newer, but the class path has "
                            + found()
                            + ". Upgrade org.apache.kafka:kafka-streams and kafka-clients");
        }
    }

    private static String found() {
        Properties properties = new Properties();
        try (InputStream in =
                StreamsConfig.class.getResourceAsStream(
                        "/kafka/kafka-streams-version.properties")) {
            if (in != null) {
                properties.load(in);
            }
        } catch (IOException e) {
            return "an older version (" + e + ")";
        }
        return properties.getProperty("version", "an older version").strip();
    }
}
