package dev.logkv.tests.platform;

import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.fs.MemoryFileSystem;

/** Runs the file system contract tests on the file system of in-memory stores. */
class MemoryFileSystemContractTest extends FileSystemContract {

    @Override
    FileSystem fileSystem() {
        return new MemoryFileSystem();
    }
}
