package dev.logkv.cli.feed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.ChangeFeed;
import dev.logkv.Durability;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.build.GoldenArchive;
import dev.logkv.build.Releases;
import dev.logkv.cli.Cli;
import dev.logkv.cli.Commands;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.console.Streams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replication with {@code changes} piped into {@code apply}. */
@Tag("text")
@Tag("slow")
@Tag("portable")
class ChangesApplyTest {

    private static final String BATCHES =
            """
            {"op":"put","key":"a","value":"1"}
            {"op":"put","bucket":"b/ü","keyHex":"00ff","valueHex":"fe","expires":"9999-12-01T10:15:00Z"}
            {"commit":1}
            {"op":"put","bucket":"brief","key":"x","value":""}
            {"commit":2}
            {"op":"delete","key":"a"}
            {"op":"put","key":"c","value":"two\\nlines"}
            {"op":"put","key":"d","value":"4"}
            {"op":"deleteRange","from":"d"}
            {"commit":3}
            {"op":"dropBucket","bucket":"brief"}
            {"commit":4}
            """;

    @TempDir Path temp;
    private Path store;
    private Path copy;

    @BeforeEach
    void nameStores() {
        store = temp.resolve("store");
        copy = temp.resolve("copy");
        Cli.run("put", store, "first", "0");
    }

    @Test
    void copy_thatBeginsWithEverything_isEqual_whateverItHadBefore() {
        apply(changes());
        Cli.run("put", copy, "old", "1");
        Cli.run("put", copy, "old", "1", "-b", "old");
        write(BATCHES);

        apply(changes());

        assertCopied();
        assertThat(Cli.run("buckets", copy).out()).doesNotContain("old").contains("b/ü");
    }

    static List<String> archives() throws IOException {
        return Releases.goldenFiles("copy");
    }

    /** {@code tests/make-golden.sh} has the commands that wrote the archives. */
    @ParameterizedTest
    @MethodSource("archives")
    void copyAndStreamOfARelease_resumeAndApply(String archive) throws IOException {
        Path released = temp.resolve("released");
        GoldenArchive.unpack(archive, released);
        store = released.resolve("store");
        assertThat(Cli.run("apply", copy, released.resolve("changes.jsonl")).exitCode()).isZero();
        assertCopied();

        copy = released.resolve("copy");
        assertThat(last()).isEqualTo("7");
        apply(changes("--name", "copy", "--from", last()));
        assertCopied();
        assertThat(Cli.run("scan", copy).out()).startsWith("c\ttwo");
    }

    @Test
    void storeThatIsNoCopy_isNotReplaced() {
        Cli.run("put", copy, "mine", "1");

        Cli.Result result = Cli.runWithInput(changes().outBytes(), "apply", copy);

        assertThat(result.exitCode()).isEqualTo(ExitCodes.BAD_INPUT);
        assertThat(result.err()).contains("this store is not a copy");
        assertThat(Cli.run("scan", copy).out()).isEqualTo("mine\t1\n");
    }

    @Test
    void numberThatTheCopyHas_movesTheName() {
        apply(changes("--name", "copy", "--from", "all"));
        write("{\"op\":\"put\",\"key\":\"b\",\"value\":\"2\"}");
        apply(changes("--name", "copy", "--from", last()));

        assertThat(changes("--name", "copy", "--from", last()).out())
                .matches("\\{\"commit\":0,\"after\":0,\"store\":\"[0-9a-f-]{36}\"}\n");
        assertThat(Cli.run("stats", store).out()).containsPattern(" copy +0 bytes ");
        assertThat(changes("--name", "copy", "--from", "99").err()).contains("another store");
        assertThat(changes("--name", " ").exitCode()).isEqualTo(ExitCodes.USAGE);
    }

    @Test
    void copy_thatGoesOn_hasEveryChangeOnce() {
        assertThat(last()).isEqualTo("all");
        apply(changes());
        assertThat(last()).isNotEqualTo("all");
        write(BATCHES);
        Cli.Result changes = changes("--from", last());
        assertThat(changes.out()).contains("\"op\":\"dropBucket\"").doesNotContain("clear");

        apply(changes);
        assertCopied();
        write("{\"op\":\"put\",\"key\":\"c\",\"value\":\"5\"}");
        apply(changes("--from", last()));
        assertCopied();

        assertThat(apply(changes).out()).startsWith("0 operations, 0 batches");
        assertCopied();
    }

    @Test
    void bulkLoad_arrivesInPieces_andOnce() throws IOException {
        apply(changes("--name", "copy"));
        String before = last();
        Path table = temp.resolve("table.csv");
        Files.writeString(
                table,
                "id,text\n1," + "x".repeat(2 << 20) + "\n2," + "y".repeat(2 << 20) + "\n3,z\n");
        assertThat(Cli.run("import", store, table, "--key", "id", "--bulk").exitCode()).isZero();
        write("{\"op\":\"put\",\"key\":\"1\",\"value\":\"later\"}");
        Cli.Result changes = changes("--name", "copy", "--from", before);
        assertThat(changes.out()).contains("\"more\":true");
        String firstPiece = changes.out().substring(0, changes.out().indexOf("\"more\"") + 13);

        assertThat(Cli.runWithInput(firstPiece.getBytes(UTF_8), "apply", copy).exitCode())
                .isEqualTo(ExitCodes.BAD_INPUT);
        assertThat(last()).isEqualTo(before);
        apply(changes);
        assertCopied();
        apply(changes);
        assertCopied();
    }

    @Test
    void snapshotThatIsCut_failsUntilTheCopyIsComplete() {
        Cli.Result all = changes();

        Cli.Result cut = applyText(all.out().substring(0, all.out().lastIndexOf('{')));

        assertThat(cut.exitCode()).isEqualTo(ExitCodes.BAD_INPUT);
        assertThat(cut.err()).contains("the copy is incomplete", "--from all");
        assertThat(applyText("").exitCode()).isEqualTo(ExitCodes.BAD_INPUT);
        apply(all);
    }

    @Test
    void snapshotWithoutItsBeginning_fails() {
        String all = changes().out();

        Cli.Result rest = applyText(all.substring(all.indexOf("{\"op\":\"put\"")));

        assertThat(rest.exitCode()).isEqualTo(ExitCodes.BAD_INPUT);
        assertThat(rest.err()).contains("beginning is missing");
        assertThat(last()).isEqualTo("all");
    }

    @Test
    void repairedStore_isCopiedFromASnapshotOnly() {
        Cli.run("repair", store, "--in-place");

        assertThat(changes("--from", "0").err()).contains("has not kept");
        apply(changes());
        assertCopied();
    }

    /** Earlier releases left a repaired store at sequence number 0. */
    @Test
    void snapshotWithDataAndNumber0_isComplete() {
        String all = changes().out().replaceAll("\"(commit|after)\":\\d+", "\"$1\":0");

        assertThat(applyText(all).exitCode()).isZero();
        assertCopied();
    }

    @Test
    void snapshotOfAnEmptyStore_isComplete() {
        store = temp.resolve("empty");
        LogKV.open(store).close();

        apply(changes());
    }

    @Test
    void emptyBuckets_areCopied_fromSnapshotAndLog() {
        try (LogKV db = LogKV.open(store)) {
            db.bucket("in snapshot");
            db.bucket("dropped");
            apply(changes("--name", "copy"));
            db.bucket("before put");
            db.put(new byte[1], new byte[1]);
            db.bucket("before drop");
            db.dropBucket("dropped");
            db.bucket("only deletes").delete(new byte[1]);
            db.bucket("last");
        }

        apply(changes("--name", "copy"));

        try (LogKV db = LogKV.openReadOnly(copy)) {
            assertThat(db.bucketNames())
                    .containsExactlyInAnyOrder(
                            ".applied",
                            "in snapshot",
                            "before put",
                            "before drop",
                            "only deletes",
                            "last");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "created for the load"})
    void position_resumesInsideALoad_onlyAfterItsEarlierPieces(String bucket) {
        apply(changes("--name", "copy", "--positions"));
        try (LogKV db = LogKV.open(store)) {
            db.bucket(bucket)
                    .load(load -> {
                        load.put("large".getBytes(UTF_8), "x".repeat(1 << 20).getBytes(UTF_8));
                        load.put("small".getBytes(UTF_8), new byte[1]);
                    });
        }
        String all = changes("--from", last()).out();
        String firstPiece = all.substring(0, all.indexOf('\n', all.indexOf("\"more\"")) + 1);
        String inside = all.substring(firstPiece.lastIndexOf("p1:"), all.indexOf("\",\"more"));
        Cli.Result rest = changes("--name", "copy", "--from", inside);

        assertThat(rest.out()).contains("small").doesNotContain("large");
        assertThat(applyText(rest.out()).err()).contains("earlier parts are missing");
        assertThat(applyText(firstPiece).err()).contains("inside a bulk load", inside);
        assertThat(apply(rest).out()).startsWith("1 operations");
        assertThat(Cli.run("changes", copy, "--from", inside).err()).contains("belongs to store");
    }

    @Test
    void nameInUse_isRefused_andNotDropped() {
        try (LogKV db = LogKV.open(store);
                ChangeFeed _ = db.changes("copy", FeedStart.now())) {
            assertThat(changes("--name", "copy", "--from", "all").err())
                    .contains("feed 'copy' is already open");
            assertThat(changes("--name", "copy", "--drop").err()).contains("is already open");
            assertThat(db.feeds()).hasSize(1);
        }
    }

    @Test
    void copyThatHasEverything_resumes_althoughItsNameLagsAndIsLost() {
        long had;
        try (LogKV db = LogKV.open(store);
                ChangeFeed feed = db.changes("copy", FeedStart.now())) {
            feed.keep(0, Duration.ZERO);
            db.put(new byte[1], new byte[1]);
            had = db.stats().sequence();
            db.flush();
            db.put("later".getBytes(UTF_8), new byte[1]);
        }

        assertThat(changes("--name", "copy", "--from", Long.toString(had)).out()).contains("later");
    }

    @Test
    void missingChanges_areNoticed() {
        apply(changes());
        String early = last();
        write(BATCHES);
        String all = changes("--from", early).out();
        int first = all.indexOf("\"commit\"", all.indexOf("\"op\""));
        String late = all.substring(all.indexOf('\n', first) + 1);

        Cli.Result result = Cli.runWithInput(late.getBytes(UTF_8), "apply", copy);

        assertThat(result.exitCode()).isEqualTo(ExitCodes.BAD_INPUT);
        assertThat(result.err()).contains("the changes after " + early + " are missing");
        assertThat(Cli.run("scan", copy).out()).isEqualTo("first\t0\n");
        assertThat(last()).isEqualTo(early);
    }

    @Test
    void changesOfAnotherStore_areRefused() {
        apply(changes());
        Path restored = temp.resolve("restored");
        Cli.run("checkpoint", store, restored);
        String last = Cli.run("apply", copy, "--last").out().strip();
        byte[] nothing = Cli.run("changes", restored, "--from", last).outBytes();
        assertThat(Cli.runWithInput(nothing, "apply", copy).exitCode())
                .isEqualTo(ExitCodes.BAD_INPUT);
        Cli.run("put", restored, "b", "2");
        byte[] others = Cli.run("changes", restored, "--from", last).outBytes();

        Cli.Result result = Cli.runWithInput(others, "apply", copy);

        assertThat(result.exitCode()).isEqualTo(ExitCodes.BAD_INPUT);
        assertThat(result.err()).contains("these changes come from store", "changes --from all");
        assertThat(Cli.run("scan", copy).out()).isEqualTo("first\t0\n");
    }

    @Test
    void batchWithoutItsEnd_isNotApplied() {
        String cut = "{\"op\":\"put\",\"key\":\"z\",\"value\":\"z\"}\n";

        Cli.Result result = applyText(cut);

        assertThat(result.exitCode()).isZero();
        assertThat(result.err()).contains("no commit line");
        assertThat(Cli.run("scan", copy).out()).isEmpty();
    }

    @Test
    void name_goesOnWhereItWas_andCanBeDropped() {
        write("{\"op\":\"put\",\"key\":\"a\",\"value\":\"1\"}");
        assertThat(changes("--name", "audit", "--from", "now").out()).isEmpty();
        write("{\"op\":\"put\",\"key\":\"b\",\"value\":\"2\"}");

        assertThat(changes("--name", "audit", "--from", "now").out())
                .startsWith("{\"op\":\"put\",\"key\":\"b\",\"value\":\"2\"}\n{\"commit\":");
        assertThat(changes("--name", "audit").out()).isEmpty();
        assertThat(changes("--name", "audit", "--from", "all").out()).contains("clear", "\"a\"");

        assertThat(Cli.run("stats", store).out()).containsPattern("Feeds\n.*\n +audit +0 bytes ");
        assertThat(Cli.run("stats", store, "--json").out())
                .contains("\"feeds\":[{\"name\":\"audit\",\"sequence\":");
        assertThat(changes("--name", "audit", "--drop").exitCode()).isZero();
        assertThat(changes("--name", "audit", "--drop").exitCode()).isEqualTo(ExitCodes.ABSENT);
    }

    @Test
    void follower_printsWhatComesLater_untilItIsInterrupted() {
        try (LogKV db = LogKV.open(store, Options.builder().freeSpaceFloor(0).build())) {
            db.put("a".getBytes(UTF_8), "1".getBytes(UTF_8), Durability.SYNC);
            var out = new Watched(db);
            Streams streams = Streams.of(InputStream.nullInputStream(), out, out);
            out.whenDone = streams::interrupt;
            var stores = new DiskStores(Options.builder(), new PrintStream(out, true, UTF_8));

            int exitCode =
                    Commands.all(streams, stores).execute("changes", store.toString(), "--follow");

            assertThat(exitCode).isEqualTo(ExitCodes.INTERRUPTED);
            assertThat(out.toString(UTF_8))
                    .contains("\"key\":\"later\"")
                    .endsWith("interrupted; batches printed: 1\n");
        }
    }

    /** Writes to the store when the snapshot was printed, and ends the command after that. */
    private static final class Watched extends ByteArrayOutputStream {

        private final LogKV db;
        private Runnable whenDone = () -> {};

        Watched(LogKV db) {
            this.db = db;
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            super.write(bytes, offset, length);
            if (toString(UTF_8).contains("later")) {
                whenDone.run();
            } else if (toString(UTF_8).contains("after")) {
                db.put("later".getBytes(UTF_8), "2".getBytes(UTF_8), Durability.SYNC);
            }
        }
    }

    private Cli.Result changes(String... arguments) {
        Object[] all = new Object[arguments.length + 2];
        all[0] = "changes";
        all[1] = store;
        System.arraycopy(arguments, 0, all, 2, arguments.length);
        return Cli.run(all);
    }

    private void write(String batches) {
        assertThat(Cli.runWithInput(batches.getBytes(UTF_8), "write", store, "-").exitCode())
                .isZero();
    }

    private Cli.Result applyText(String lines) {
        return Cli.runWithInput(lines.getBytes(UTF_8), "apply", copy);
    }

    private Cli.Result apply(Cli.Result changes) {
        assertThat(changes.exitCode()).as(changes.err()).isZero();
        Cli.Result applied = Cli.runWithInput(changes.outBytes(), "apply", copy);
        assertThat(applied.exitCode()).as(applied.err()).isZero();
        return applied;
    }

    /** Returns what the next call of the other command begins after. */
    private String last() {
        return Cli.run("apply", copy, "--last").out().strip();
    }

    private void assertCopied() {
        assertThat(content(copy)).isEqualTo(content(store));
    }

    private static List<String> content(Path directory) {
        Cli.Result all = Cli.run("changes", directory);
        assertThat(all.exitCode()).as(all.err()).isZero();
        return all.out().lines().filter(line -> !line.contains("commit")).toList();
    }
}
