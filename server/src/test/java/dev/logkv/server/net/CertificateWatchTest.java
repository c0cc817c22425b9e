package dev.logkv.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.TestIdentity;
import dev.logkv.server.spi.NodeSettings.Credentials;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the reloading of TLS files and the warnings, with injected time and polls. */
@Tag("slow")
class CertificateWatchTest {
    private static final TestIdentity OLD = TestIdentity.server();
    private static final TestIdentity NEW = TestIdentity.client();

    @TempDir Path temp;
    private Path file;
    private Tls tls;
    private CertificateWatch watch;
    private Instant now = Instant.now();
    private Consumer<Credentials> check = _ -> {};

    @BeforeEach
    void watch() throws Exception {
        file = OLD.write(temp);
        tls = new Tls(file, file, file);
        watch =
                new CertificateWatch(
                        List.of(
                                new CertificateWatch.Watched(
                                        "server", tls.files(), renewed -> check.accept(renewed))),
                        () -> now);
    }

    @Test
    void renewal_onceStable_isServedToNewConnections() throws Exception {
        EventLoop loop = EventLoops.start("logkv-test");
        try {
            var listener =
                    new Listener(
                            loop,
                            loop,
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                            tls,
                            () -> 9,
                            _ -> {});
            listener.startAccepting();
            renew();
            watch.poll();
            shakeHands(listener, OLD);
            watch.poll();
            shakeHands(listener, NEW);
            assertThat(tls.files().current().authorities()).containsExactly(NEW.certificate());
        } finally {
            EventLoops.stop(loop);
        }
    }

    @Test
    void renewal_thatIsUnusable_keepsTheOldCertificate_untilItIsFixed() throws Exception {
        Files.writeString(file, NEW.certificatePem() + TestIdentity.pem("PRIVATE KEY", OLD.key()));
        assertRefused("does not belong to");
        Files.delete(file);
        assertRefused("cannot read");
        renew();
        check =
                _ -> {
                    throw new IllegalArgumentException("another host");
                };
        assertRefused("another host");

        check = _ -> {};
        watch.poll();
        assertThat(watch.warnings()).isEmpty();
        assertThat(tls.files().current().chain()).containsExactly(NEW.certificate());
    }

    @Test
    void expiry_isAWarning_andThenAProblem() throws Exception {
        Instant end = OLD.certificate().getNotAfter().toInstant();
        now = end.minus(Duration.ofDays(15));
        assertThat(watch.warnings()).isEmpty();
        now = end.minus(Duration.ofDays(13));
        assertThat(watch.warnings()).containsExactly("the server certificate expires at " + end);
        assertThat(watch.problems()).isEmpty();
        now = end.plusSeconds(1);
        assertThat(watch.problems()).containsExactly("the server certificate expired at " + end);
    }

    @Test
    void shortLivedCertificate_needsAttentionInItsLastFifth() {
        var validity = new Validity(now, now.plusSeconds(1000));
        assertThat(validity.needsAttention(now.plusSeconds(799))).isFalse();
        assertThat(validity.needsAttention(now.plusSeconds(801))).isTrue();
    }

    @Test
    void chain_withRepeatedAndUnrelatedCertificates_omitsThem() throws Exception {
        Files.writeString(
                file, Files.readString(file) + NEW.certificatePem() + OLD.certificatePem());
        assertThat(new Tls(file, file, null).files().current().chain())
                .containsExactly(OLD.certificate());
    }

    private void renew() throws Exception {
        Files.move(NEW.write(temp), file, StandardCopyOption.REPLACE_EXISTING);
    }

    private void assertRefused(String reason) throws Exception {
        watch.poll();
        watch.poll();
        assertThat(watch.warnings()).singleElement().asString().contains(reason);
        assertThat(tls.files().current().chain()).containsExactly(OLD.certificate());
    }

    private static void shakeHands(Listener listener, TestIdentity identity) throws Exception {
        try (var socket =
                (SSLSocket)
                        identity.trustedBy(identity)
                                .getSocketFactory()
                                .createSocket(
                                        listener.address().getAddress(),
                                        listener.address().getPort())) {
            assertThat(socket.getSession().getPeerCertificates())
                    .containsExactly(identity.certificate());
        }
    }
}
