package dev.logkv.tests.platform;

import dev.logkv.engine.fs.FileSystem;
import dev.logkv.engine.fs.MemoryFileSystem;

class MemoryFileSystemContractTest extends FileSystemContract {

    @Override
    FileSystem fileSystem() {
        return new MemoryFileSystem();
    }
}
