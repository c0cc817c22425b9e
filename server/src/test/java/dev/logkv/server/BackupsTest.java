package dev.logkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Backup;
import dev.logkv.ContinuousBackup;
import dev.logkv.LogKV;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a server's continuous backup, and how it is reported. */
@Tag("slow")
@Tag("portable")
class BackupsTest {
    @TempDir Path root;

    private Backup repository() {
        return Backup.in(root.resolve("backups"));
    }

    private ServerOptions options() {
        return options(repository()).build();
    }

    private static ServerOptions.Builder options(Backup repository) {
        return ServerOptions.builder()
                .port(0)
                .httpPort(0)
                .backup(repository, ContinuousBackup.Policy.DEFAULT);
    }

    private static String page(LogKVServer server, String path) throws IOException {
        try (InputStream in =
                URI.create(
                                "http://127.0.0.1:"
                                        + server.httpAddress().orElseThrow().getPort()
                                        + path)
                        .toURL()
                        .openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void close_copiesTheLastWrite_whichANewVolumeGetsBack() throws IOException {
        Path volume = Files.createDirectories(root.resolve("volume/lost+found")).getParent();
        assertThatThrownBy(() -> repository().restoreIfEmpty(volume))
                .hasMessageContaining("missing or inaccessible");
        Files.createDirectory(root.resolve("backups"));
        assertThat(repository().restoreIfEmpty(volume)).isEmpty();
        try (var server = LogKVServer.start(root.resolve("lost"), options())) {
            server.execute("SET", "k", "v");
        }

        assertThat(repository().restoreIfEmpty(volume)).isPresent();
        assertThat(repository().restoreIfEmpty(volume)).isEmpty();
        try (var server = LogKVServer.start(volume, options())) {
            assertThat(text(server.execute("GET", "k"))).isEqualTo("v");
        }
    }

    @Test
    void start_onALostVolume_isRefused_orRestores() {
        try (var server = LogKVServer.start(root.resolve("lost"), options())) {
            server.execute("SET", "k", "v");
        }
        Path volume = root.resolve("volume");

        assertThatThrownBy(() -> LogKVServer.start(volume, options()))
                .hasMessageContaining("--restore-if-empty");

        assertThat(volume).doesNotExist();
        ServerOptions.Builder restoring =
                options(repository()).restoreIfEmpty(repository()::restore);
        try (var server = LogKVServer.start(volume, restoring.build())) {
            assertThat(text(server.execute("GET", "k"))).isEqualTo("v");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mount/orders", "missing/orders", "file"})
    void start_withAnUnreadableRepository_needsAStore(String path) throws IOException {
        Files.createDirectory(root.resolve("mount"));
        Files.createFile(root.resolve("file"));
        ServerOptions options = options(Backup.in(root.resolve(path))).build();
        Path volume = root.resolve("volume");

        assertThatThrownBy(() -> LogKVServer.start(volume, options)).hasMessageContaining(path);

        LogKV.open(volume).close();
        try (var server = LogKVServer.start(volume, options)) {
            server.execute("SET", "k", "v");
            assertThat(text(server.execute("GET", "k"))).isEqualTo("v");
        }
    }

    @Test
    void failure_isAWarningEverywhere_andStopsNoWriter() throws IOException {
        Files.createFile(Files.createDirectory(root.resolve("backups")).resolve("foreign"));
        try (var server = LogKVServer.start(root.resolve("store"), options())) {
            while (!text(server.execute("INFO", "persistence")).contains("backup_status:err")) {
                server.execute("INCR", "n");
            }

            assertThat(page(server, "/status.json"))
                    .contains("degraded", "has no backups", "lag_seconds");
            assertThat(page(server, "/metrics"))
                    .contains("logkv_server_backup_warnings 1", "logkv_server_backup_lag_seconds");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void flush_isLoggedWithItsTime_andAdvisesARestoreOnlyWithABackup(boolean hasBackup) {
        Logger logger = Logger.getLogger("dev.logkv.server.command.FlushLog");
        List<String> lines = new CopyOnWriteArrayList<>();
        logger.setFilter(record -> !lines.add(record.getMessage()));
        Instant time = Instant.parse("2027-01-31T10:15:07.250Z");
        ServerOptions.Builder options = ServerOptions.builder().port(0).clock(() -> time);
        if (hasBackup) {
            options.backup(repository(), ContinuousBackup.Policy.DEFAULT);
        }
        try (LogKV store = LogKV.open(root.resolve("data"));
                var server = LogKVServer.start(store, options.build())) {
            assertThatThrownBy(() -> server.execute("FLUSHALL", "NOW"))
                    .hasMessageContaining("syntax");
            server.execute("flushall");
            server.execute("FLUSHDB");
        } finally {
            logger.setFilter(null);
        }

        assertThat(lines).hasSize(2);
        assertThat(lines.getFirst())
                .startsWith("FLUSHALL at " + time)
                .endsWith(hasBackup ? "--until 2027-01-31T10:15:06.250Z" : time.toString());
        assertThat(lines.getLast()).startsWith("FLUSHDB of database 0 at " + time);
    }

    @Test
    void storeInMemory_isRefused() {
        try (LogKV store = LogKV.inMemory()) {
            assertThatThrownBy(() -> LogKVServer.start(store, options()))
                    .hasMessageContaining("in memory");
        }
    }

    private static String text(Reply reply) {
        return ((Reply.Bulk) reply).text();
    }
}
