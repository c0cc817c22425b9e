package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Waits for a state of other processes. */
public final class Poll {

    private static final Duration INTERVAL = Duration.ofMillis(100);

    private Poll() {}

    /** Returns null or throws while the state is not reached. */
    public interface Probe<T> {
        @Nullable T run() throws IOException, InterruptedException;
    }

    /** Returns the first result, unless the limit passes or one of the servers exits. */
    public static <T> T until(String state, Duration limit, List<Server> servers, Probe<T> probe)
            throws IOException, InterruptedException {
        long began = System.nanoTime();
        String reason = "";
        do {
            for (Server server : servers) {
                server.checkAlive();
            }
            try {
                T result = probe.run();
                if (result != null) {
                    return result;
                }
            } catch (IOException e) {
                reason = ": " + e.getMessage();
            }
            Thread.sleep(INTERVAL);
        } while (System.nanoTime() - began < limit.toNanos());
        throw new IOException("waited " + limit.toSeconds() + " s for " + state + reason);
    }
}
