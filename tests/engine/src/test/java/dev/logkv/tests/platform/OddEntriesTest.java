package dev.logkv.tests.platform;

import static dev.logkv.build.Needs.Capability.POSIX_PROCESSES;
import static dev.logkv.build.Needs.Capability.SYMBOLIC_LINKS;
import static dev.logkv.tests.support.BusyWriter.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.build.Needs;
import dev.logkv.tests.support.FlatDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a store whose directory has entries that are not regular files. */
@Needs({SYMBOLIC_LINKS, POSIX_PROCESSES})
class OddEntriesTest {

    @TempDir private Path store;
    @TempDir private Path aside;

    private List<Path> files = List.of();

    enum Kind {
        DANGLING_LINK,
        DIRECTORY,
        PIPE;

        void create(Path path) throws IOException {
            switch (this) {
                case DANGLING_LINK -> Files.createSymbolicLink(path, Path.of("unmounted"));
                case DIRECTORY -> Files.createDirectory(path);
                case PIPE -> new ProcessBuilder("mkfifo", path.toString()).start().onExit().join();
            }
        }
    }

    @BeforeEach
    void createStore() throws IOException {
        try (LogKV db = LogKV.open(store)) {
            db.put(key(1), key(1));
            db.flush();
            db.put(key(2), key(2));
        }
        files =
                FlatDirectories.files(store).stream()
                        .filter(file -> file.toString().matches(".*\\.(log|table|manifest)"))
                        .toList();
    }

    @ParameterizedTest
    @EnumSource
    void open_oneFileOrAllAreOfAnotherKind_refusesAndChangesNothing(Kind kind) throws IOException {
        for (Path file : files) {
            assertRefused(List.of(file), kind);
        }
        assertRefused(files, kind);
        assertIntact(Options.builder().build());
    }

    private void assertRefused(List<Path> replaced, Kind kind) throws IOException {
        for (Path file : replaced) {
            Files.move(file, aside.resolve(file.getFileName()));
            kind.create(file);
        }
        List<Path> before = FlatDirectories.files(store);
        assertThatThrownBy(() -> LogKV.open(store).close())
                .as("%s", replaced)
                .isInstanceOf(LogKVException.class);
        assertThatThrownBy(() -> LogKV.openReadOnly(store).close())
                .isInstanceOf(LogKVException.class)
                .hasMessageNotContaining("there is no store");
        assertThat(FlatDirectories.files(store)).as("%s", replaced).isEqualTo(before);
        for (Path file : replaced) {
            Files.delete(file);
            Files.move(aside.resolve(file.getFileName()), file);
        }
    }

    @Test
    void open_filesAreLinks_readsTheirTargets() throws IOException {
        for (Path file : files) {
            Files.createSymbolicLink(file, Files.move(file, aside.resolve(file.getFileName())));
        }
        assertIntact(Options.builder().build());
    }

    @Test
    void open_entriesOfOtherPrograms_ignoresThem() throws IOException {
        Kind.DANGLING_LINK.create(store.resolve("server.log"));
        Kind.DIRECTORY.create(store.resolve("202701041200.old"));
        Kind.DIRECTORY.create(store.resolve("20270104120000.backup"));
        Kind.DIRECTORY.create(store.resolve("202701041200-old.backup"));
        Kind.PIPE.create(store.resolve("control"));
        assertIntact(Options.builder().diskBytesMax(1L << 30).build());
    }

    @Test
    void open_directoryWithTheNameOfAnObsoleteTable_leavesIt() throws IOException {
        Path foreign = Files.createDirectory(store.resolve("000000000099.table")).resolve("notes");
        Files.writeString(foreign, "text");

        assertIntact(Options.builder().build());

        assertThat(foreign).hasContent("text");
    }

    private void assertIntact(Options options) {
        try (LogKV db = LogKV.open(store, options)) {
            assertThat(db.get(key(1))).isEqualTo(key(1));
            assertThat(db.get(key(2))).isEqualTo(key(2));
        }
    }
}
