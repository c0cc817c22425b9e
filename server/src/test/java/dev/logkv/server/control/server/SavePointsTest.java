package dev.logkv.server.control.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests when a server with a snapshot file writes it by itself. */
@Tag("slow")
@Tag("portable")
class SavePointsTest {
    private final AtomicInteger saves = new AtomicInteger();

    @RegisterExtension
    final TestServer server =
            new TestServer(options ->
                    options.snapshotFile(Path.of("dump.rdb"), _ -> saves.incrementAndGet()));

    @Test
    void server_thatReachesAPoint_savesAndReportsIt() {
        server.expect("CONFIG GET save", "[save, ]");
        assertThat(server.run("CONFIG SET save 60")).contains("Invalid save parameters");
        server.client().send("CONFIG", "SET", "save", "60 1").flush();
        assertThat(server.client().read()).isEqualTo("+OK");
        String before = server.run("LASTSAVE");
        server.run("SET k v");

        server.advance(60_000);

        server.client().runUntil("LASTSAVE", reply -> !reply.equals(before));
        assertThat(saves).hasValue(1);
        assertThat(server.run("INFO persistence")).contains("rdb_changes_since_last_save:0");
    }

    @Test
    void point_needsBothItsTimeAndItsWrites() {
        var points = new SavePoints();
        points.setting().setter().accept("300 1 60 100");

        assertThat(
                        List.of(
                                points.isReached(299, 99),
                                points.isReached(59, 100),
                                points.isReached(9999, 0),
                                points.isReached(60, 100),
                                points.isReached(300, 1)))
                .containsExactly(false, false, false, true, true);
    }

    @Test
    void save_isFollowedByAPauseOfThreeTimesItsDuration() {
        var points = new SavePoints();

        points.pause(1000, 2000, false);

        assertThat(List.of(points.isPaused(4999), points.isPaused(5000)))
                .containsExactly(true, false);
    }
}
