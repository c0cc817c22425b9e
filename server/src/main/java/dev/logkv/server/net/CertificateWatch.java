package dev.logkv.server.net;

import dev.logkv.server.spi.NodeSettings.Credentials;
import dev.logkv.server.spi.Shortage;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reloads a server's TLS files on a thread of its own, and reports what is wrong with them.
 * Thread-safe.
 */
public final class CertificateWatch implements AutoCloseable {
    /**
     * The TLS files of one port.
     *
     * @param role {@code server} or {@code cluster}; a tag of the meters, so never rename
     * @param check refuses a new certificate with an {@link IllegalArgumentException}
     */
    public record Watched(String role, TlsFiles files, Consumer<Credentials> check) {
        /** Returns the earliest expiry time of any certificate in the current chain. */
        public Instant expiry() {
            return files.current().chain().stream()
                    .map(certificate -> Validity.of(certificate).end())
                    .min(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    private static final System.Logger LOG = System.getLogger(CertificateWatch.class.getName());
    private static final long POLL_SECONDS = 1;

    /** A finding that persists is logged again after this time. */
    private static final Duration REMINDER = Duration.ofDays(1);

    private final List<Watched> watched;
    private final InstantSource clock;
    private final Map<String, Instant> logged = new HashMap<>();
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("logkv-tls").daemon().factory());

    public CertificateWatch(List<Watched> watched, InstantSource clock) {
        this.watched = List.copyOf(watched);
        this.clock = clock;
    }

    /** Starts the thread, unless there is nothing to watch. */
    public void start() {
        if (!watched.isEmpty()) {
            Runnable poll = Shortage.periodic("check the TLS files", this::poll);
            var _ = thread.scheduleWithFixedDelay(poll, 0, POLL_SECONDS, TimeUnit.SECONDS);
        }
    }

    public List<Watched> watched() {
        return watched;
    }

    /** Returns a message for each port whose certificate has expired or is not valid yet. */
    public List<String> problems() {
        Instant now = clock.instant();
        var problems = new ArrayList<String>();
        for (Watched port : watched) {
            var validity = Validity.of(port.files().current().chain().getFirst());
            if (!validity.includes(now)) {
                problems.add("the " + port.role() + " certificate " + validity.describe(now));
            }
        }
        return problems;
    }

    /**
     * Returns warnings about upcoming expiries and failed reloads. An expired issuer is only a
     * warning, because peers may know another certification path.
     */
    public List<String> warnings() {
        Instant now = clock.instant();
        var warnings = new ArrayList<String>();
        for (Watched port : watched) {
            String name = "the " + port.role() + " certificate ";
            List<Validity> chain =
                    port.files().current().chain().stream().map(Validity::of).toList();
            if (chain.getFirst().includes(now) && chain.getFirst().needsAttention(now)) {
                warnings.add(name + chain.getFirst().describe(now));
            }
            chain.stream()
                    .skip(1)
                    .filter(issuer -> issuer.needsAttention(now))
                    .forEach(issuer -> warnings.add("an issuer of " + name + issuer.describe(now)));
            String failure = port.files().failure();
            if (failure != null) {
                warnings.add(
                        name + "cannot be reloaded, so the previous one is in use: " + failure);
            }
        }
        return warnings;
    }

    @Override
    public void close() {
        thread.shutdown();
    }

    synchronized void poll() {
        Instant now = clock.instant();
        watched.forEach(port -> port.files().poll(now, port.check()));
        List<String> findings = Stream.concat(problems().stream(), warnings().stream()).toList();
        logged.keySet().retainAll(findings);
        logged.values().removeIf(time -> time.plus(REMINDER).isBefore(now));
        for (String finding : findings) {
            if (logged.putIfAbsent(finding, now) == null) {
                LOG.log(Level.WARNING, finding);
            }
        }
    }
}
