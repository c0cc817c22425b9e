package dev.logkv.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.ServerOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("portable")
class WarmUpTest {
    private final WarmUp warmUp = new WarmUp(ServerOptions.builder());

    @Test
    void startBeside_whenALoadArrives_sendsNoFurtherRequest() {
        var looks = new AtomicInteger();

        // Two looks precede the scratch server, and each later one precedes some requests.
        warmUp.startBeside(() -> looks.incrementAndGet() < 4 ? 0 : WarmUp.TRAFFIC_BYTES).join();

        assertThat(looks).hasValue(4);
    }

    @Test
    void startBeside_afterAStop_doesNotBegin() {
        var looks = new AtomicInteger();
        warmUp.stop();

        warmUp.startBeside(looks::incrementAndGet).join();

        assertThat(looks).hasValue(1);
    }

    @Test
    void runBefore_whoseRaftWarmUpHangs_abandonsIt() {
        var scratch = new CompletableFuture<Path>();
        var release = new CompletableFuture<Boolean>();

        String outcome =
                warmUp.runBefore(
                        directory -> {
                            scratch.complete(directory);
                            release.join();
                        },
                        Duration.ZERO);

        assertThat(outcome).contains("starts without waiting");
        assertThat(scratch.join()).exists();
        release.complete(true);
        warmUp.close();
    }
}
