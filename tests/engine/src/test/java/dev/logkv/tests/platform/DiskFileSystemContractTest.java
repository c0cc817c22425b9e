package dev.logkv.tests.platform;

import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.fs.FileSystem;

/** Runs the file system contract tests on the real disk. */
class DiskFileSystemContractTest extends FileSystemContract {

    @Override
    FileSystem fileSystem() {
        return new DiskFileSystem();
    }
}
