package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Backup;
import dev.logkv.Codec;
import dev.logkv.ContinuousBackup;
import dev.logkv.Durability;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.InSuite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Java 21 counts all native memory against the limit of direct memory; later versions do not. */
@Tag("long")
@Tag("jvm")
final class DirectMemoryTest {

    private static final int KEYS = 1_500_000;

    @TempDir private Path temp;

    @Test
    @InSuite("java-21")
    void stores_withDefaultOptionsInLittleDirectMemory_neverRunOutOfIt() throws IOException {
        assertThat(run("64m", KEYS)).containsExactly("" + KEYS, "" + KEYS, "" + 2 * KEYS);
    }

    @Test
    void open_inTheDirectMemoryOfABuildpack_worksOrNamesTheOption() throws IOException {
        List<String> lines = run("10m", 10);

        if (Runtime.version().feature() == 21) {
            assertThat(lines).singleElement().asString().contains("-XX:MaxDirectMemorySize=");
        } else {
            assertThat(lines).containsExactly("10", "10", "20");
        }
    }

    @Test
    @InSuite("java-21")
    void open_ofARestoredLogWhoseMemtablesExceedTheLimit_replaysAndFlushesIt() throws IOException {
        Path store = temp.resolve("store");
        Backup backups = Backup.in(temp.resolve("backups"));
        Options options = Options.builder().segmentBytes(4 << 20).build();
        try (LogKV db = LogKV.open(store, options);
                ContinuousBackup backup = backups.start(store)) {
            while (!backup.status().hasBackup()) {
                Thread.yield();
            }
            for (long i = 0; i < 2 * KEYS; i++) {
                db.put(Codec.ofLong().encode(i), new byte[0]);
            }
            db.sync();
            // Closing the backup waits only ten seconds for the rest of the log.
            while (backup.status().sequence() < db.stats().sequence()) {
                assertThat(backup.status().problem()).isEmpty();
                Thread.yield();
            }
        }
        Path restored = temp.resolve("restored");
        backups.restore(restored);

        List<String> limit = List.of("-XX:MaxDirectMemorySize=32m");
        try (var child = ChildJvm.start(Recovering.class, limit, restored.toString())) {
            assertThat(child.limited(child::lines))
                    .containsExactly("beyond", "" + 2 * KEYS, "" + 2 * KEYS);
        }
    }

    static final class Recovering {
        public static void main(String[] arguments) {
            try (LogKV db = LogKV.openReadOnly(Path.of(arguments[0]))) {
                System.out.println(db.stats().indexBytes() > 32 << 20 ? "beyond" : "within");
                System.out.println(Program.count(db));
            }
            try (LogKV db = LogKV.open(Path.of(arguments[0]))) {
                db.compact();
                System.out.println(Program.count(db));
            }
        }
    }

    private List<String> run(String limit, int keys) throws IOException {
        List<String> options = List.of("-XX:MaxDirectMemorySize=" + limit);
        try (var child = ChildJvm.start(Program.class, options, temp.toString(), "" + keys)) {
            return child.limited(child::lines);
        }
    }

    static final class Program {
        public static void main(String[] arguments) {
            Path directory = Path.of(arguments[0]);
            long keys = Long.parseLong(arguments[1]);
            try (LogKV one = LogKV.open(directory.resolve("one"));
                    LogKV other = LogKV.open(directory.resolve("other"))) {
                for (long i = 0; i < keys; i++) {
                    byte[] key = Codec.ofLong().encode(Long.reverse(i));
                    one.put(key, key, i % 100_000 == 0 ? Durability.SYNC : Durability.BUFFERED);
                    other.put(key, key);
                }
                other.load(
                        load -> {
                            for (long i = keys; i < 2 * keys; i++) {
                                load.put(Codec.ofLong().encode(Long.reverse(i)), new byte[8]);
                            }
                        });
                Backup backups = Backup.in(directory.resolve("backups"));
                backups.create(directory.resolve("one"));
                backups.restore(directory.resolve("restored"));
                try (LogKV restored = LogKV.openReadOnly(directory.resolve("restored"))) {
                    System.out.println(count(restored));
                }
                for (LogKV db : List.of(one, other)) {
                    db.compact();
                    System.out.println(count(db));
                    db.stats().tasks().stream()
                            .filter(task -> task.failures() > 0)
                            .forEach(System.out::println);
                }
            } catch (IllegalStateException e) {
                System.out.println(e.getMessage());
            }
        }

        private static int count(LogKV db) {
            return db.asMap(KeyCodec.ofBytes(), Codec.ofBytes()).size();
        }
    }
}
