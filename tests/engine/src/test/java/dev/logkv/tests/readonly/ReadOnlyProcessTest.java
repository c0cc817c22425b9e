package dev.logkv.tests.readonly;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.Effort;
import dev.logkv.tests.support.BusyWriter;
import dev.logkv.tests.support.ReadingProgram;
import dev.logkv.tests.support.TreeStore;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests read-only stores with real processes: a writer in another JVM that gets killed, and a
 * read-only mount.
 */
@Tag("slow")
class ReadOnlyProcessTest {

    private static final int WRITERS = Effort.of(2, 3);
    private static final int ROUNDS = 60;

    @TempDir private Path temp;

    /** Checks that all keys come from the same batch, and returns its number. */
    private static long batchOf(LogKV db) {
        long batch = BusyWriter.numberOf(requireNonNull(db.get(BusyWriter.key(0))));
        int keys = 0;
        try (Cursor cursor = db.scan(Range.all())) {
            while (cursor.next()) {
                assertThat(BusyWriter.numberOf(cursor.value())).isEqualTo(batch);
                keys++;
            }
        }
        assertThat(keys).isEqualTo(BusyWriter.KEYS);
        return batch;
    }

    /** Refreshes until that has shown a new batch {@link #ROUNDS} times, and returns the last. */
    private static long follow(LogKV reader, ChildJvm writer, long before) {
        long last = before;
        for (int round = 0; round < ROUNDS; ) {
            assertThat(writer.endsWithin(0, TimeUnit.SECONDS)).as("the writer ended").isFalse();
            reader.refresh();
            long batch = batchOf(reader);
            assertThat(batch).isGreaterThanOrEqualTo(last);
            round += batch > last ? 1 : 0;
            last = batch;
        }
        return last;
    }

    /** Each writer is killed in the middle of a write, and the next one recovers the store. */
    @Test
    void refresh_besideWritersThatAreKilled_showsWholeBatchesInTheirOrder() throws IOException {
        Path store = temp.resolve("store");
        TreeStore.open(store).close();
        try (LogKV reader = LogKV.openReadOnly(store)) {
            long last = 0;
            for (int i = 0; i < WRITERS; i++) {
                try (ChildJvm writer =
                        ChildJvm.start(BusyWriter.class, List.of(), store.toString())) {
                    assertThat(writer.line()).isEqualTo(BusyWriter.OPEN);
                    long before = last;
                    last = writer.limited(() -> follow(reader, writer, before));
                    writer.kill();
                }
                reader.refresh();
                try (LogKV another = LogKV.openReadOnly(store)) {
                    assertThat(batchOf(another)).isEqualTo(batchOf(reader));
                }
            }
        }
        assertThat(LogKV.verify(store).problems()).isEmpty();
    }

    @Test
    void openReadOnly_mediumThatNobodyCanWriteTo_showsTheStore() throws IOException {
        Path store = temp.resolve("store");
        try (LogKV db = TreeStore.open(store)) {
            db.put(BusyWriter.key(1), BusyWriter.key(2));
            db.flush();
            db.put(BusyWriter.key(2), BusyWriter.key(3));
        }
        String script =
                "mount --bind %1$s %1$s && mount -o remount,ro,bind %1$s && ! touch %1$s/file"
                                .formatted(store)
                        + " 2>/dev/null && exec \"$@\"";
        List<String> place = List.of("unshare", "--mount", "sh", "-c", script, "sh");
        String classPath = System.getProperty("java.class.path");
        assumeTrue(canRun(place, classPath), "may mount, and sees the classes there");
        try (ChildJvm child =
                ChildJvm.start(
                        place, classPath, ReadingProgram.class, List.of(), store.toString())) {
            assertThat(child.lines()).containsExactly("00000001=00000002", "00000002=00000003");
            assertThat(child.exitCode()).isZero();
        }
    }

    private static boolean canRun(List<String> place, String classPath) throws IOException {
        var command = new ArrayList<>(place);
        command.addAll(List.of("test", "-e", classPath.split(File.pathSeparator)[0]));
        try {
            Process process = new ProcessBuilder(command).start();
            return process.waitFor(1, TimeUnit.MINUTES) && process.exitValue() == 0;
        } catch (IOException noSuchCommand) {
            return false;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
