package dev.logkv.cli.serve;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.cli.config.Configuration;
import dev.logkv.cli.config.RedisSettings;
import dev.logkv.cli.console.Interruption;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.migrate.Server;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.Reply;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.resp.Text;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Tests the first start on the files of a Redis. */
class RedisImportTest {
    private static final Path SNAPSHOT =
            Path.of(
                    System.getProperty("logkv.root"),
                    "server/src/test/resources/golden/rdb/redis-6.2.rdb");

    @TempDir Path volume;

    private final ByteArrayOutputStream messages = new ByteArrayOutputStream();
    private final Streams streams = Streams.of(InputStream.nullInputStream(), messages, messages);

    /** The part of a start that runs while the store is open. */
    private BiConsumer<FirstStart, LogKV> serving = (start, _) -> start.succeed();

    @Test
    void appendOnlyFile_isReplayedWithoutExpiry_upToItsLastCompleteTransaction()
            throws IOException {
        Path parts = Files.createDirectory(volume.resolve("appendonlydir"));
        Files.writeString(
                parts.resolve("appendonly.aof.manifest"),
                "file old seq 1 type h\nfile b.aof seq 2 type b\nfile i.aof seq 2 type i startoffset 0\n");
        Files.writeString(parts.resolve("b.aof"), log("SET renewed 1 PXAT 1000000", "SET gone 1"));
        Files.writeString(
                parts.resolve("i.aof"),
                "#TS:1\r\n"
                        + log("PERSIST renewed", "PEXPIREAT gone 1000000")
                        + log("MULTI", "SELECT 1", "SET other 1", "SELECT 0", "SET done 1", "EXEC")
                        + log("MULTI", "SET half 1")
                        + "*1\r\n$4\r\nEX");
        Files.setLastModifiedTime(
                Files.copy(SNAPSHOT, volume.resolve("dump.rdb")), FileTime.fromMillis(1000));
        Files.createDirectories(volume.resolve("store.loading/left by a kill"));

        assertThatThrownBy(this::start).hasMessageContaining("is newer than Redis's snapshot");
        assertThat(start("--appendonly", "yes")).isTrue();
        assertThat(start()).as("the receipt covers the snapshot too").isFalse();

        assertThat(existing("renewed", "gone", "other", "done", "half"))
                .containsExactly("renewed", "done");
        assertThat(messages.toString(StandardCharsets.UTF_8)).contains("i.aof ends within");
        assertThat(volume.resolve("store.loading")).doesNotExist();
    }

    @Test
    void fileOfRedis6_isLoadedOnce_andMustNotChangeAfterwards() throws IOException {
        Path file = Files.copy(SNAPSHOT, volume.resolve("appendonly.aof"));
        Files.writeString(file, log("SELECT 0", "SET later 1"), APPEND);

        assertThat(start("--appendonly", "yes")).isTrue();
        assertThat(start("--appendonly", "yes")).isFalse();
        Files.writeString(file, log("SET again 1"), APPEND);

        assertThatThrownBy(this::start).hasMessageContaining("Redis has written");
        assertThat(existing("later", "again", "list")).containsExactly("later", "list");
    }

    @Test
    void snapshot_thatAppearsBesideAStore_isRefused_andPrevailsWithAppendonlyNo()
            throws IOException {
        assertThat(start()).isFalse();
        assertThat(existing("list")).isEmpty();
        Files.copy(SNAPSHOT, volume.resolve("dump.rdb"));
        Files.writeString(volume.resolve("appendonly.aof"), log("SET stale 1"));
        assertThatThrownBy(this::start).hasMessageContaining("Redis has written");

        Files.move(volume.resolve("store"), volume.resolve("old"));
        assertThat(start("--appendonly", "no")).isTrue();

        assertThat(existing("list", "stale")).containsExactly("list");
    }

    @Test
    void snapshot_besideAStoreFromElsewhere_isRefused() throws IOException {
        LogKV.open(volume.resolve("store")).close();
        Files.copy(SNAPSHOT, volume.resolve("dump.rdb"));

        assertThatThrownBy(this::start).hasMessageContaining("was not loaded from");
    }

    @Test
    void filesThatCannotBeLoaded_leaveNoStore() throws IOException {
        Path snapshot = Files.write(volume.resolve("6379.rdb"), new byte[] {'R', 'E', 'D'});
        assertThatThrownBy(this::start).hasMessageContaining("--dbfilename");
        assertThatThrownBy(() -> start("--dbfilename", "6379.rdb"))
                .hasMessageContaining("cannot read " + snapshot);
        Path file = Files.writeString(volume.resolve("appendonly.aof"), log("BF.ADD k 1"));
        assertThatThrownBy(() -> start("--appendonly", "yes"))
                .hasMessageContainingAll("BF.ADD k", "BGREWRITEAOF");
        Files.writeString(file, log("SET a 1") + "noise\r\n" + log("SET b 1"));
        assertThatThrownBy(() -> start("--appendonly", "yes"))
                .hasMessageContaining("corrupt after 1 command");

        assertThat(volume).isDirectoryNotContaining("glob:**/store*");
    }

    @Test
    void snapshots_thatAreCorruptOrUnsupported_leaveNoStore() throws IOException {
        Path file = volume.resolve("dump.rdb");
        String intact = Files.readString(SNAPSHOT, StandardCharsets.ISO_8859_1);
        Files.writeString(file, intact.replace("teal", "seal"), StandardCharsets.ISO_8859_1);
        assertThatThrownBy(this::start).hasMessageContainingAll("its checksum is wrong", "corrupt");
        Files.copy(SNAPSHOT.resolveSibling("redis-8.8.rdb"), file, REPLACE_EXISTING);
        assertThatThrownBy(this::start)
                .hasMessageContainingAll("cannot load key", "not supported", "newer Redis")
                .hasMessageNotContaining("corrupt");
        Files.copy(SNAPSHOT.resolveSibling("redis-7.0.rdb"), file, REPLACE_EXISTING);
        assertThatThrownBy(() -> start("--scripts", "no"))
                .as("without scripts")
                .hasMessageContaining("functions")
                .hasMessageNotContaining("corrupt");

        assertThat(volume).isDirectoryNotContaining("glob:**/store*");
    }

    @Test
    void snapshot_withDataOfABundledModule_isRefusedByName() throws IOException {
        String[] modules = {"--loadmodule", "rejson.so", "--loadmodule", "redisearch.so"};
        // A module's value is its type id and tagged fields. The tag 2 is a number, and 5 a string.
        writeSnapshot("\7\3doc" + moduleId("ReJSON-RL") + "\5\2{}\0");
        assertThatThrownBy(() -> start(modules)).hasMessageContainingAll("'doc'", "RedisJSON 1");
        writeSnapshot("\u00f7" + moduleId("ft_index0") + "\2\2\5\3idx\0");
        assertThatThrownBy(() -> start(modules))
                .hasMessageContaining("cannot load the search index");
        writeSnapshot("\u00f7" + moduleId("Vk-Search") + "\2\2\5\3idx\0");
        assertThatThrownBy(this::start).hasMessageContainingAll("Vk-Search", "logkv migrate");
        assertThat(volume).isDirectoryNotContaining("glob:**/store*");

        writeSnapshot("\u00f7" + moduleId("ft_index0") + "\2\2\2\0\0" + "\0\1k\1v");
        assertThat(start(modules)).as("an unused module saves only counters").isTrue();
        assertThat(existing("k")).containsExactly("k");
    }

    @Test
    void documents_areLoadedOnlyWithTheJsonType() throws IOException {
        String id = moduleId("ReJSON-RL").substring(0, 8);
        writeSnapshot(("\u00f7" + id + "\3\2\2\2\0\0") + ("\7\1k" + id + "\4\5\2\u0081\7\0"));
        assertThatThrownBy(() -> start("--json-type", "no"))
                .hasMessageContainingAll("'k'", "omit --no-json-type");
        Path file = Files.writeString(volume.resolve("appendonly.aof"), log("JSON.SET k . 1"));
        assertThatThrownBy(() -> start("--appendonly", "yes", "--json-type", "no"))
                .hasMessageContainingAll("JSON.SET k", "omit --no-json-type");
        Files.delete(file);

        assertThat(start("--loadmodule", "libjson.so")).isTrue();

        assertThat(document()).isEqualTo("[7]");
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource(
            delimiter = '|',
            value = {
                "valkey-ver 9.1.0 | JSON.SET k $.a[0] 3; JSON.ARRAPPEND k a 4  | {\"a\":[3,2,4]}",
                "valkey-ver 9.1.0 | PERSIST k; JSON.SET k . \"x\"; JSON.STRAPPEND k \"y\" | \"xy\"",
                "valkey-ver 9.1.0 | JSON.DEL k $['a'][-1]                      | {\"a\":[1]}",
                "valkey-ver 9.1.0 | JSON.SET k $ 1                             |",
                "valkey-ver 9.1.0 | JSON.MSET k $.n 1; JSON.NUMINCRBY k $.n 2  | {\"a\":[1,2],\"n\":3}",
                "valkey-ver 9.1.0 | JSON.SET k $.42 true                       | {\"a\":[1,2],\"42\":true}",
                "valkey-ver 9.1.0 | JSON.NUMINCRBY k $.a[0] 0.1                |",
                "valkey-ver 9.1.0 | JSON.CLEAR k $.a                           |",
                "valkey-ver 9.1.0 | JSON.DEL k $.a                             |",
                "redis-ver 7.4.0  | JSON.ARRTRIM k $.a 1 1                     |",
                "redis-ver 8.8.0  | JSON.ARRTRIM k $.a 1 1                     | {\"a\":[2]}",
                "redis-ver 8.8.0  | JSON.MSET k $ {\"n\":1}; JSON.NUMINCRBY k n 2 | {\"n\":3}",
                "redis-ver 8.8.0  | JSON.SET k $ 1                             | 1",
                "redis-ver 8.8.0  | JSON.NUMINCRBY k $.a[0] 1                  |",
                "redis-ver 8.8.0  | JSON.MSET k $..a 1                         |",
                "redis-ver 8.8.0  | JSON.SET k $.b.c 1                         |",
                "redis-ver 8.8.0  | JSON.DEL k $.a[-5]                         |",
                "redis-ver 8.8.0  | JSON.DEL k $.a[?(@>1)]                     |"
            })
    void loggedJsonCommands_areReplayedOnlyIfTheirEffectIsKnown(
            String origin, String commands, String expected) throws IOException {
        String[] property = origin.split(" ", 2);
        writeSnapshot("\u00fa" + (char) property[0].length() + property[0] + "\5" + property[1]);
        Files.writeString(
                Files.move(volume.resolve("dump.rdb"), volume.resolve("appendonly.aof")),
                log("JSON.SET k $ {\"a\":[1,2]}", "PEXPIREAT k 9000000000000")
                        + log(commands.split("; ", -1)),
                APPEND);
        String[] arguments = {"--appendonly", "yes"};

        if (expected == null) {
            assertThatThrownBy(() -> start(arguments))
                    .hasMessageContainingAll("may differ", "BGREWRITEAOF");
            assertThat(volume).isDirectoryNotContaining("glob:**/store*");
        } else {
            assertThat(start(arguments)).isTrue();
            assertThat(document()).isEqualTo(expected);
        }
    }

    @Test
    void filesOfRedis_becomePlaceholders_andASaveGivesTheNewData() throws IOException {
        Path snapshot = Files.copy(SNAPSHOT, volume.resolve("dump.rdb"));
        serving = (start, _) -> snapshots(start).retire();
        serving = serving.andThen((start, _) -> start.succeed());
        assertThat(start()).isTrue();
        assertThat(volume.resolve("dump.rdb.before-logkv")).hasSameBinaryContentAs(SNAPSHOT);
        Files.move(volume.resolve("store"), volume.resolve("away"));
        assertThatThrownBy(this::start).hasMessageContaining("is missing");
        Files.move(volume.resolve("away"), volume.resolve("store"));

        serving =
                (start, db) -> {
                    start.succeed();
                    var options =
                            ServerOptions.builder()
                                    .port(0)
                                    .snapshotFile(snapshot, snapshots(start));
                    try (var server = LogKVServer.start(db, options.build())) {
                        server.execute("JSON.SET", "k", "$", "[7]");
                        server.execute("DEL", "list");
                        server.execute("SAVE");
                        assertThat(server.execute("CONFIG", "GET", "dbfilename"))
                                .isNotEqualTo(server.execute("CONFIG", "GET", "absent"));
                    }
                };
        assertThat(start()).isFalse();
        assertThat(start()).as("its own snapshot is no write by Redis").isFalse();

        assertThat(RedisFiles.isPlaceholder(snapshot)).isFalse();
        Files.move(volume.resolve("store"), volume.resolve("away"));
        serving = (start, _) -> start.succeed();
        assertThat(start()).isTrue();
        assertThat(existing("list", "k")).containsExactly("k");
        assertThat(document()).isEqualTo("[7]");
    }

    @Test
    void indexes_ofASnapshotAndALog_areCreated_andSurviveASave() throws IOException {
        writeSnapshot(searchModule(27, 0x8, 0) + "\4\3n:1\1\1w\7the tea");
        Files.writeString(
                Files.move(volume.resolve("dump.rdb"), volume.resolve("appendonly.aof")),
                log(
                        "_FT._CREATEIFNX old SCHEMA t TAG",
                        "FT._CREATEIFNX late SKIPINITIALSCAN SCHEMA t TAG",
                        "_FT._ALTERIFNX notes SKIPINITIALSCAN SCHEMA ADD g GEO",
                        "_FT._ALIASADDIFNX second notes",
                        "_FT._DROPINDEXIFX old _FORCEKEEPDOCS"),
                APPEND);
        serving = (start, db) -> serveAndStop(start, db, "--appendonly", "yes");
        assertThat(start("--appendonly", "yes")).isTrue();
        Files.move(volume.resolve("store"), volume.resolve("away"));
        serving = (start, _) -> start.succeed();

        assertThat(start("--appendonly", "yes")).as("the stop has left a log").isTrue();

        try (LogKV db = LogKV.open(volume.resolve("store"));
                var server = LogKVServer.start(db, ServerOptions.builder().port(0).build());
                var client = new Server(server.address().getPort())) {
            assertThat(client.text("FT._LIST")).isEqualTo("[late, notes]");
            assertThat(client.text("FT.SEARCH live the NOCONTENT")).isEqualTo("[1, n:1]");
            assertThat(client.text("FT.SEARCH late * NOCONTENT")).isEqualTo("[1, n:1]");
            assertThat(client.text("FT.INFO second"))
                    .contains(
                            "prefixes, [n:], default_language, german, default_score, 0.5",
                            "w, attribute, words, type, TEXT, WEIGHT, 2, SORTABLE, NOSTEM]",
                            "TAG, SEPARATOR, |, CASESENSITIVE, INDEXMISSING]",
                            "HNSW, data_type, FLOAT64, dim, 3, distance_metric, COSINE]",
                            "GEO");
        }
    }

    @Test
    void index_thatCannotBeCreated_stopsTheStart_withItsNameAndTheWayOn() throws IOException {
        writeSnapshot(searchModule(27, 0x108, 0));
        assertThatThrownBy(this::start)
                .hasMessageContainingAll("'notes'", "synonyms", "FT.DROPINDEX");
        writeSnapshot(searchModule(27, 0x208, 0x8));
        assertThatThrownBy(this::start).hasMessageContaining("FT.DROPINDEX");
        assertThat(messages.toString(StandardCharsets.UTF_8)).contains("'notes'", "TEMPORARY");
        writeSnapshot(searchModule(40, 0x8, 0));
        assertThatThrownBy(this::start).hasMessageContainingAll("'notes'", "version 40");

        assertThat(volume).isDirectoryNotContaining("glob:**/store*");
    }

    @Test
    void appendOnlyFile_isAPlaceholderWhileTheServerRuns_andASnapshotAfterItsStop()
            throws IOException {
        Path log = volume.resolve("appendonlydir/placeholder.aof");
        serving = (start, db) -> serveAndStop(start, db, "--appendonly", "yes");
        start("--appendonly", "yes");
        assertThat(log).hasSameBinaryContentAs(volume.resolve("dump.rdb"));
        serving = (start, _) -> start.succeed();
        assertThat(start("--appendonly", "yes"))
                .as("its own files are no writes by Redis")
                .isFalse();

        var snapshots = snapshots(new FirstStart(volume.resolve("store")));
        snapshots.withdrawLog();

        assertThat(RedisFiles.isPlaceholder(log)).isTrue();
        assertThat(RedisFiles.isPlaceholder(snapshots.file())).isFalse();
        snapshots.retireAll();
        assertThat(RedisFiles.isPlaceholder(snapshots.file())).as("on a node").isTrue();
    }

    @Test
    void stop_beforeTheStartHasSucceeded_leavesRedisItsFiles() throws IOException {
        Path snapshot = Files.copy(SNAPSHOT, volume.resolve("dump.rdb"));
        serving = (start, db) -> snapshots(start).saveAtStop(db, false);

        start();

        assertThat(volume.toFile().list()).containsExactly("dump.rdb");
        assertThat(snapshot).hasSameBinaryContentAs(SNAPSHOT);
    }

    @Test
    void stop_afterAJobHasMovedTheFile_savesAgain_andKeepsTheOldFileIfThatFails()
            throws IOException {
        serving =
                (start, db) -> {
                    RedisSnapshots snapshots = takeOverAndSave(start, db);
                    assertThat(snapshots.file().toFile().delete()).isTrue();
                    snapshots.saveAtStop(db, false);
                    assertThat(snapshots.file())
                            .content(StandardCharsets.ISO_8859_1)
                            .startsWith("REDIS");
                    snapshots = snapshots(start);
                    snapshots.retire();
                    LogKV closed = LogKV.inMemory();
                    closed.close();
                    RedisSnapshots failing = snapshots;
                    assertThatThrownBy(() -> failing.saveAtPoint(closed))
                            .isInstanceOf(IllegalStateException.class);
                };

        start();

        assertThat(RedisFiles.isPlaceholder(volume.resolve("dump.rdb"))).isTrue();
        assertThat(volume.resolve("dump.rdb.outdated")).isNotEmptyFile();
    }

    @Test
    void stop_whileRedisFilesCannotBeRenamed_succeedsAndLeavesThem() throws IOException {
        Path snapshot = Files.copy(SNAPSHOT, volume.resolve("dump.rdb"));
        Files.createDirectories(volume.resolve("dump.rdb.saving/obstacle"));
        serving = (start, db) -> serveAndStop(start, db);

        assertThat(start()).isTrue();

        assertThat(snapshot).hasSameBinaryContentAs(SNAPSHOT);
    }

    @Test
    void orderedSave_whileRedisFilesCannotBeRenamed_fails() throws IOException {
        Files.copy(SNAPSHOT, volume.resolve("dump.rdb"));
        Files.createDirectories(volume.resolve("dump.rdb.saving/obstacle"));
        serving =
                (start, db) -> {
                    start.succeed();
                    RedisSnapshots snapshots = snapshots(start);
                    snapshots.retire();
                    assertThatThrownBy(() -> snapshots.saveAtStop(db, true))
                            .hasMessageContaining("cannot write");
                };

        assertThat(start()).isTrue();
    }

    @Test
    void save_withoutRoomForAPlaceholder_leavesTheNameOfTheSnapshotTaken() throws IOException {
        Files.copy(SNAPSHOT, volume.resolve("dump.rdb"));
        serving =
                (start, db) -> {
                    RedisSnapshots snapshots = takeOverAndSave(start, db);
                    db.put(new byte[1], new byte[1]);
                    assertThat(volume.resolve("dump.rdb.new").toFile().mkdir()).isTrue();
                    assertThatThrownBy(() -> snapshots.saveAtStop(db, false))
                            .hasMessageContaining("cannot write");
                };

        assertThat(start()).isTrue();

        assertThat(volume.resolve("dump.rdb"))
                .content(StandardCharsets.ISO_8859_1)
                .startsWith("REDIS");
    }

    @Test
    void store_thatIsElsewhere_leavesASharedDirectoryAlone() {
        RedisSnapshots snapshots =
                snapshots(new FirstStart(volume.resolve("one")), "--appendonly", "yes");

        snapshots.retire();

        assertThat(snapshots.savePoints()).isEmpty();
        assertThat(volume).isEmptyDirectory();
    }

    /** Starts and stops a server with save points, as the command does. */
    private void serveAndStop(FirstStart start, LogKV db, String... arguments) {
        start.succeed();
        RedisSnapshots snapshots = snapshots(start, arguments);
        var options = ServerOptions.builder().port(0).snapshotFile(snapshots.file(), snapshots);
        try (var server = LogKVServer.start(db, options.build())) {
            server.execute("CONFIG", "SET", "save", "3600 1");
            snapshots.retire();
        }
    }

    /** Returns the state of Redis's search module, with one index of three fields. */
    private static String searchModule(int version, int flags, int textOptions) {
        List<Object> text = List.of("words\0", 1, "w\0", 1, 3 | textOptions, 0, 0, 2.0);
        List<Object> tag = List.of("t\0", 0, 8, 0x200, -1, 7, "|");
        List<Object> vector =
                List.of("v\0", 0, 16, 0, -1, 24, 2, 1, 0, 1, 3, 2, 0, 16, 200, 10, 0.01, 1);
        List<Object> rule = List.of("HASH\0", 1, "n:\0", 0, 0, 0, 0, 0.5, 9, 0);
        var bytes = ByteBuffer.allocate(1024);
        Stream.of(
                        List.of(1, 1, "notes\0", flags, 3),
                        text,
                        tag,
                        vector,
                        rule,
                        List.of(1, "und", 0, 1, "live\0"))
                .flatMap(List::stream)
                .forEach(field -> {
                    var _ =
                            switch (field) {
                                case Integer number ->
                                        bytes.put((byte) 2).put((byte) 0x81).putLong(number);
                                case Double real ->
                                        bytes.put((byte) 4)
                                                .putLong(
                                                        Long.reverseBytes(
                                                                Double.doubleToLongBits(real)));
                                default ->
                                        bytes.put((byte) 5)
                                                .put((byte) field.toString().length())
                                                .put(Text.bytes(field.toString()));
                            };
                });
        return "\u00f7"
                + moduleId("ft_index0").substring(0, 8)
                + (char) version
                + Text.of(Arrays.copyOf(bytes.array(), bytes.position() + 1));
    }

    private RedisSnapshots takeOverAndSave(FirstStart start, LogKV db) {
        start.succeed();
        RedisSnapshots snapshots = snapshots(start);
        snapshots.retire();
        snapshots.accept(db);
        return snapshots;
    }

    private RedisSnapshots snapshots(FirstStart start, String... arguments) {
        var all = new ArrayList<>(List.of("--dir", volume.toString()));
        all.addAll(List.of(arguments));
        return new RedisSnapshots(settings(all), start);
    }

    private RedisSettings settings(List<String> arguments) {
        var command = new CommandLine(ServeCommand.class);
        command.parseArgs();
        try {
            return Objects.requireNonNull(
                    Configuration.apply(command, null, arguments, Map.of(), streams).redis());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void load_thatIsInterrupted_leavesNoStore_andIsRepeated() throws IOException {
        Files.copy(SNAPSHOT, volume.resolve("dump.rdb"));
        streams.interrupt();

        assertThatThrownBy(this::start).isInstanceOf(Interruption.class);

        assertThat(volume.toFile().list()).containsExactly("dump.rdb");
        streams.resume();
        assertThat(start()).isTrue();
    }

    @Test
    void start_thatFailsWithAnOpenStore_removesItOnlyIfItIsNewAndWithoutWrites()
            throws IOException {
        Files.copy(SNAPSHOT, volume.resolve("dump.rdb"));
        serving = (_, _) -> {};
        assertThat(start()).isTrue();
        assertThat(volume.toFile().list()).containsExactly("dump.rdb");

        serving = (_, db) -> db.put(new byte[] {1}, new byte[] {2});
        assertThat(start()).isTrue();
        serving = (_, _) -> {};
        assertThat(start()).isFalse();

        assertThat(existing("list")).containsExactly("list");
    }

    @Test
    void failedLoad_keepsTheReceiptOfAStoreThatWasMovedAway() throws IOException {
        Path file = Files.copy(SNAPSHOT, volume.resolve("dump.rdb"));
        assertThat(start()).isTrue();
        Files.move(volume.resolve("store"), volume.resolve("old"));
        Files.writeString(file, "RED");
        assertThatThrownBy(this::start).hasMessageContaining("cannot read");
        Files.delete(file);
        serving = (_, _) -> {};
        assertThat(start()).isFalse();
        Files.writeString(file, "RED");
        Files.move(volume.resolve("old"), volume.resolve("store"));

        assertThatThrownBy(this::start).hasMessageContaining("Redis has written");
    }

    /** Returns whether this start has loaded files. */
    private boolean start(String... arguments) throws IOException {
        var all = new ArrayList<>(List.of("--dir", volume.toString()));
        all.addAll(List.of(arguments));
        try (var start = new FirstStart(volume.resolve("store"))) {
            var redis = new RedisImport(start, settings(all));
            List<Path> files = redis.filesToLoad();
            if (!files.isEmpty()) {
                redis.load(
                        files,
                        ServerOptions.builder().scripts(!all.contains("--scripts")),
                        !all.contains("--json-type"),
                        streams);
            }
            try (LogKV db = LogKV.open(start.store());
                    var _ = start.watch(db)) {
                serving.accept(start, db);
            }
            return !files.isEmpty();
        }
    }

    private List<String> existing(String... keys) {
        try (LogKV db = LogKV.open(volume.resolve("store"));
                var server = LogKVServer.start(db, ServerOptions.builder().port(0).build())) {
            return Stream.of(keys)
                    .filter(key -> server.execute("EXISTS", key).equals(new Reply.Int(1)))
                    .toList();
        }
    }

    /** Returns the document k, from a server without the flag. */
    private String document() {
        try (LogKV db = LogKV.open(volume.resolve("store"));
                var server = LogKVServer.start(db, ServerOptions.builder().port(0).build())) {
            var text = (Reply.Bulk) server.execute("JSON.GET", "k");
            return new String(text.bytes(), StandardCharsets.UTF_8);
        }
    }

    /** Writes a snapshot without a checksum. Each character of its content is one byte. */
    private void writeSnapshot(String content) throws IOException {
        Files.writeString(
                volume.resolve("dump.rdb"),
                "REDIS0012" + content + "\u00ff" + "\0".repeat(Long.BYTES),
                StandardCharsets.ISO_8859_1);
    }

    /** Returns a module's type id as a 64-bit length: the name in Base64, and the version 0. */
    private static String moduleId(String type) {
        byte[] id = Base64.getUrlDecoder().decode(type + "AA");
        return "\u0081" + new String(id, StandardCharsets.ISO_8859_1);
    }

    private static String log(String... commands) {
        var text = new StringBuilder();
        for (String command : commands) {
            List<String> words = List.of(command.split(" "));
            text.append('*').append(words.size()).append("\r\n");
            words.forEach(word -> text.append("$" + word.length() + "\r\n" + word + "\r\n"));
        }
        return text.toString();
    }
}
