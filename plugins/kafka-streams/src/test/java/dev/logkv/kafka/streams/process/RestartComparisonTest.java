package dev.logkv.kafka.streams.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.kafka.streams.process.KeyCountingApplication.Stores;
import dev.logkv.kafka.streams.process.KilledApplication.Restart;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the time from restart to first result after a kill, for LogKV and for Kafka's RocksDB
 * stores, and prints it. Starts a broker on loopback; only with {@code -Pbroker}.
 */
@Tag("broker")
class RestartComparisonTest {

    private static final int KEYS = 1_000_000;
    private static final int KILLS = 3;

    @TempDir private Path directory;

    /**
     * Each application counts all keys between two kills, so that a lost count is noticed. They
     * take turns, which gives the broker time to detect the killed instance.
     */
    @Test
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    void killedApplications_countOnWhereTheyWere() throws Exception {
        String address = BrokerProcess.freeAddress();
        Map<KilledApplication, List<Restart>> restarts = new LinkedHashMap<>();
        try (ChildProcess broker = BrokerProcess.start(directory, address)) {
            for (Stores stores : Stores.values()) {
                restarts.put(
                        new KilledApplication(directory, address, stores, KEYS), new ArrayList<>());
            }
            for (int kill = 0; kill <= KILLS; kill++) {
                for (KilledApplication application : restarts.keySet()) {
                    Restart restart = application.start();
                    if (kill > 0) {
                        restarts.get(application).add(restart);
                    }
                    application.countEachKey();
                    application.kill();
                }
            }
            assertThat(broker.isAlive()).isTrue();
        } finally {
            restarts.keySet().forEach(KilledApplication::close);
        }
        System.out.printf(Locale.ROOT, "%,d keys, %d kills\n", KEYS, KILLS);
        System.out.println("| stores | median | range | records read from the changelog, median |");
        System.out.println("|---|---:|---:|---:|");
        restarts.forEach(RestartComparisonTest::print);
    }

    private static void print(KilledApplication application, List<Restart> restarts) {
        double[] seconds = restarts.stream().mapToDouble(Restart::seconds).sorted().toArray();
        long[] restored = restarts.stream().mapToLong(Restart::restored).sorted().toArray();
        int middle = restarts.size() / 2;
        System.out.printf(
                Locale.ROOT,
                "| %s | %.1f s | %.1f to %.1f s | %,d |\n",
                application,
                seconds[middle],
                seconds[0],
                seconds[seconds.length - 1],
                restored[middle]);
    }
}
