package dev.logkv.engine.base.fs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading process state from a fake {@code /proc} of ordinary files. */
class ProcessTableTest {

    private static final String RUNS = "S 1 7 7 0 -1 4194560";
    private static final String ENDS = "S 1 7 7 0 -1 4194564";
    private static final String ENDED = "Z 1 7 7 0 -1 4194560";

    @TempDir Path proc;

    private ProcessTable processes;

    @BeforeEach
    void createTable() throws IOException {
        assumeTrue(proc.getFileSystem().supportedFileAttributeViews().contains("unix"));
        processes = new ProcessTable(proc);
        Files.createDirectories(proc.resolve("sys/kernel/random"));
        Files.writeString(proc.resolve("sys/kernel/random/boot_id"), "5c0f\n");
        Files.createDirectories(proc.resolve("self/ns"));
        Files.createSymbolicLink(proc.resolve("self/ns/pid"), Path.of("pid:[4026531836]"));
    }

    @Test
    void mark_saysBootNamespaceAndStart() throws IOException {
        thread("7/task/7", RUNS);
        thread("7", RUNS);
        assertThat(processes.mark(7)).isEqualTo("boot 5c0f, pid:[4026531836], start 1234");
        assertThat(processes.mark(8)).isNull();
    }

    @Test
    void mark_firstThreadHasEndedAndAnotherRuns_isThere() throws IOException {
        thread("7", ENDED);
        thread("7/task/7", ENDED);
        thread("7/task/9", RUNS);
        assertThat(processes.mark(7)).isNotNull();
    }

    /** A zombie has been killed and its files closed, but is still in the process table. */
    @Test
    void mark_allThreadsAreEnding_isNull() throws IOException {
        thread("7", ENDED);
        thread("7/task/7", ENDED);
        thread("7/task/9", ENDS);
        assertThat(processes.mark(7)).isNull();
    }

    @Test
    void mayHaveOpen_onlyWhatItsDescriptorsLeadTo() throws IOException {
        thread("7/task/7", RUNS);
        Path open = Files.createFile(proc.resolve("open"));
        Path other = Files.createFile(proc.resolve("other"));
        assertThat(processes.mayHaveOpen(7, Inode.of(open))).as("nobody may look").isTrue();

        Files.createDirectories(proc.resolve("7/fd"));
        Files.createSymbolicLink(proc.resolve("7/fd/0"), Path.of("pipe:[12]"));
        Files.createSymbolicLink(proc.resolve("7/fd/1"), open);
        assertThat(processes.mayHaveOpen(7, Inode.of(open))).isTrue();
        assertThat(processes.mayHaveOpen(7, Inode.of(other))).isFalse();
        assertThat(processes.mayHaveOpen(8, Inode.of(open))).isFalse();
    }

    @Test
    void markOfThis_kernelShowsNothing_isNull() throws IOException {
        assertThat(new ProcessTable(proc.resolve("none")).markOfThis()).isNull();
    }

    /**
     * The command name can contain anything that a file name can, including spaces and parentheses.
     */
    private void thread(String path, String beginning) throws IOException {
        Path directory = Files.createDirectories(proc.resolve(path));
        Files.writeString(
                directory.resolve("stat"),
                "7 (a ) Z b) " + beginning + " 0 0 0 0 1 2 3 4 20 0 33 0 1234 99 99\n");
    }
}
