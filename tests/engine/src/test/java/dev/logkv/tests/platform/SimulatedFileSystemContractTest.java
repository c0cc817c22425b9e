package dev.logkv.tests.platform;

import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.testkit.fs.CrashOptions;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import org.junit.jupiter.api.Nested;

/**
 * Runs the file system contract tests on the simulated file system, with and without crash
 * simulation.
 */
class SimulatedFileSystemContractTest {

    @Nested
    class InMemory extends FileSystemContract {

        @Override
        FileSystem fileSystem() {
            return SimulatedFileSystem.inMemory();
        }
    }

    @Nested
    class Crashable extends FileSystemContract {

        @Override
        FileSystem fileSystem() {
            return SimulatedFileSystem.crashable(CrashOptions.of(1, 10));
        }
    }
}
