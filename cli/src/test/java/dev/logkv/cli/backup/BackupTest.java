package dev.logkv.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Backup;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.cli.BitFlips;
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
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the {@code backup}, {@code backups} and {@code restore} commands. */
@Tag("slow")
@Tag("portable")
class BackupTest {

    @TempDir Path temp;

    private Path store() {
        Path store = temp.resolve("store");
        Cli.run("put", store, "a", "1");
        Cli.run("flush", store);
        Cli.run("put", store, "b", "2");
        return store;
    }

    private static Cli.Result ok(Object... arguments) {
        Cli.Result result = Cli.run(arguments);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result;
    }

    @Test
    void backup_toAFullRepository_prunesToItsCount_andTriesOnceMore() {
        Path store = store();
        String backups = "quota://" + UUID.randomUUID();
        for (int night = 1; night <= 4; night++) {
            replaceTables(store, night);
            ok("backup", store, backups, "--keep", 30);
        }
        String newest = replaceTables(store, 5);

        for (Object[] arguments :
                List.of(
                        new Object[] {"backup", store, backups},
                        new Object[] {"backup", store, backups, "--keep", 4})) {
            assertThat(Cli.run(arguments).err()).contains("the quota is reached");
            assertThat(numbers(backups)).containsExactly(1L, 2L, 3L, 4L);
        }
        assertThat(ok("backup", store, backups, "--keep", 2).out())
                .containsSubsequence("deleted 2 older", "backup 5 in", "deleted 1 older");

        assertThat(numbers(backups)).containsExactly(4L, 5L);
        ok("restore", backups, temp.resolve("newest"));
        assertThat(ok("get", temp.resolve("newest"), "a").out()).isEqualTo(newest + "\n");
    }

    /** Replaces the store's files by others of about 40 KB, and returns their value. */
    private static String replaceTables(Path store, int digit) {
        String value = Integer.toString(digit).repeat(40_000);
        ok("put", store, "a", value);
        ok("compact", store, "--compression=none");
        return value;
    }

    private static List<Long> numbers(String backups) {
        return Backup.at(backups).list().backups().stream().map(Backup.Entry::number).toList();
    }

    @Test
    void backup_isRestoredToAnyOfItsMoments() {
        Path store = store();
        Path backups = temp.resolve("backups");
        assertThat(ok("backup", store, backups).out())
                .containsPattern(
                        "^backup 1 in .*backups: .* new, .* shared, in .*; up to sequence number 2,"
                                + " as of 20.*Z\n$");
        Cli.run("put", store, "b", "3");
        ok("backup", store, backups);

        assertThat(ok("restore", backups, temp.resolve("newest")).out())
                .containsPattern("^restored to .*newest in .*, up to sequence number 3, as of");
        ok("restore", backups, temp.resolve("first"), "--backup", 1);
        ok("restore", backups, temp.resolve("one"), "--sequence", 2);
        assertThat(Cli.run("scan", temp.resolve("newest")).out()).isEqualTo("a\t1\nb\t3\n");
        assertThat(Cli.run("scan", temp.resolve("first")).out()).isEqualTo("a\t1\nb\t2\n");
        assertThat(Cli.run("scan", temp.resolve("one")).out()).isEqualTo("a\t1\nb\t2\n");
    }

    @Test
    void backups_listsThemAndWhatCanBeRestored_alsoAsJson() {
        Path store = store();
        Path backups = temp.resolve("backups");
        ok("backup", store, backups);
        ok("backup", store, backups);
        assertThat(ok("backups", backups).out())
                .containsPattern("backup +created +sequence +as of +size +timeline\n")
                .containsPattern("\n +2 +20.*Z +2 +20.*Z .* 1\n")
                .containsPattern(
                        "any point in time from .*Z to .*Z \\(sequence [01] to 2, timeline 1\\)\n");
        assertThat(ok("backups", backups, "--json").out())
                .startsWith("{\"backups\":[{\"number\":1,\"line\":1,\"made\":\"20")
                .endsWith("\"problems\":[]}\n");
    }

    @Test
    void backups_verify_namesWhatIsDamagedAndWhatIsLeft() throws IOException {
        Path store = store();
        Path backups = temp.resolve("backups");
        ok("backup", store, backups);
        Cli.run("put", store, "c", "3");
        Cli.run("flush", store);
        ok("backup", store, backups);
        assertThat(ok("backups", backups, "--verify").out())
                .containsPattern("\nintact: .* read\n$");
        Path table = newestTable(backups);
        BitFlips.flip(table, 70);

        Cli.Result result = Cli.run("backups", backups, "--verify");
        assertThat(result.exitCode()).isEqualTo(ExitCodes.DAMAGE);
        assertThat(result.out())
                .contains(table.getFileName() + " is corrupt at offset 0: checksum mismatch")
                .contains("; needed by backup 2\n")
                .containsPattern("corrupt \\(problems: 1\\): .*; can be restored: backup 1\n");
        assertThat(Cli.run("backups", backups, "--verify", "--json").out())
                .contains("\"backups\":[2]}]")
                .contains("\"sound\":[1]}");
        Cli.Result refused = Cli.run("restore", backups, temp.resolve("target"));
        assertThat(refused.exitCode()).isEqualTo(ExitCodes.DAMAGE);
        assertThat(refused.err()).contains(table.getFileName() + " is corrupt");
        assertThat(temp.resolve("target")).doesNotExist();
    }

    private static Path newestTable(Path backups) throws IOException {
        try (Stream<Path> files = Files.list(backups)) {
            return files.filter(file -> file.toString().endsWith(".table"))
                    .max(Path::compareTo)
                    .orElseThrow();
        }
    }

    @Test
    void backup_keep_deletesTheOlderOnes() {
        Path store = store();
        Path backups = temp.resolve("backups");
        ok("backup", store, backups);
        ok("backup", store, backups);
        assertThat(ok("backup", store, backups, "--keep", 1).out())
                .contains("\ndeleted 2 older backups, ");
        assertThat(ok("backups", backups).out()).doesNotContainPattern("\n +1 +20");
    }

    @Test
    void backup_ofACopy_isRefusedOrDisputed_untilItAdopts() {
        Path store = store();
        Path backups = temp.resolve("backups");
        Path copy = temp.resolve("copy");
        Path restored = temp.resolve("restored");
        ok("backup", store, backups);
        ok("checkpoint", store, copy);
        assertFails(2, "--adopt", "backup", copy, backups);
        ok("restore", backups, restored);
        for (Path each : List.of(restored, store)) {
            try (LogKV db = LogKV.open(each)) {
                db.put(new byte[] {1}, new byte[0]);
            }
            ok("backup", each, backups);
        }
        assertThat(ok("backups", backups).err()).contains("2 copies");
        assertThat(Cli.run("backups", backups, "--verify").exitCode()).isEqualTo(2);
        assertFails(2, "have diverged", "restore", backups, temp.resolve("chosen"));
        ok("restore", backups, temp.resolve("chosen"), "--line", 2);
        assertThat(ok("backup", copy, backups, "--keep", 1, "--adopt").out())
                .contains("deleted 3 older backups");
    }

    @Test
    void backup_follow_copiesUntilItIsInterrupted() throws Exception {
        Path store = store();
        Path backups = temp.resolve("backups");
        var out = new ByteArrayOutputStream();
        var streams = Streams.of(InputStream.nullInputStream(), out, out);
        var stores = new DiskStores(Options.builder(), new PrintStream(out, true, UTF_8));
        String[] arguments = {"backup", store.toString(), backups.toString(), "--follow"};
        try (var threads = Executors.newSingleThreadExecutor()) {
            Future<Integer> exitCode =
                    threads.submit(() -> Commands.all(streams, stores).execute(arguments));
            while (!out.toString(UTF_8).contains("backup 1 in")) {
                Thread.onSpinWait();
            }
            Cli.run("put", store, "c", "3");
            streams.interrupt();
            assertThat(exitCode.get()).isEqualTo(ExitCodes.INTERRUPTED);
        }
        assertThat(out.toString(UTF_8))
                .containsPattern(
                        "(?s)^logkv: new writes are added to the current backup.*\nbackup 1 .* up to sequence number 2.*\nbackup 1 .*\n$");
        ok("restore", backups, temp.resolve("restored"));
        assertThat(Cli.run("get", temp.resolve("restored"), "c").out()).isEqualTo("3\n");
    }

    @Test
    void whatMakesNoSense_isRefusedWithTheReason() throws IOException {
        Path store = store();
        Path backups = temp.resolve("backups");
        Path target = temp.resolve("target");
        assertFails(4, "there is no store in", "backup", temp.resolve("none"), backups);
        assertFails(2, "there are no backups in", "backups", backups);
        ok("backup", store, backups);
        assertFails(2, "one contains the other", "backup", store, store.resolve("backups"));
        Path full = Files.createDirectory(temp.resolve("full"));
        Files.writeString(full.resolve("file"), "text");
        assertFails(2, "has no backups; use a new directory", "backup", store, full);
        Path other = temp.resolve("other");
        Cli.run("put", other, "a", "1");
        assertFails(2, "has backups of another store", "backup", other, backups);
        assertFails(2, "--keep is 0; must be at least 1", "backup", store, backups, "--keep", 0);
        assertFails(2, "--every needs --follow", "backup", store, backups, "--every", "1h");
        assertFails(2, "is not a size", "backup", store, backups, "--keep-log", "much");
        assertFails(2, "there is no backup 7", "restore", backups, target, "--backup", 7);
        assertFails(
                2, "the nearest later point", "restore", backups, target, "--until", "2020-01-01");
        assertFails(2, "the nearest earlier point", "restore", backups, target, "--sequence", 99);
        assertFails(
                2, "mutually exclusive", "restore", backups, target, "--backup=1", "--sequence=1");
        assertThat(target).doesNotExist();
        Files.createDirectory(target);
        Files.writeString(target.resolve("file"), "text");
        assertFails(2, "is not empty", "restore", backups, target);
        assertThat(target.resolve("file")).hasContent("text");
    }

    private static void assertFails(int exitCode, String reason, Object... arguments) {
        Cli.Result result = Cli.run(arguments);
        assertThat(result.err()).contains(reason);
        assertThat(result.exitCode()).as(result.err()).isEqualTo(exitCode);
    }
}
