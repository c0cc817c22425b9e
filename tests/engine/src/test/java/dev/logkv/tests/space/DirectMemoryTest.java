package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Backup;
import dev.logkv.Codec;
import dev.logkv.Durability;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.build.ChildJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a store in a JVM that allows little direct memory. */
@Tag("long")
final class DirectMemoryTest {

    @TempDir private Path temp;

    @Test
    void stores_inTheDirectMemoryOfABuildpack_work() throws IOException {
        assertThat(run("10m", 10)).containsExactly("10", "10", "20");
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
                other.load(load -> {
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
            }
        }

        private static int count(LogKV db) {
            return db.asMap(KeyCodec.ofBytes(), Codec.ofBytes()).size();
        }
    }
}
