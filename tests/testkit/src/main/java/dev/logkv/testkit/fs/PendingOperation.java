package dev.logkv.testkit.fs;

import java.lang.foreign.MemorySegment;

/**
 * A file system change that is not yet durable. Any subset of the pending operations can survive a
 * power loss, regardless of their order.
 */
sealed interface PendingOperation {

    /** Returns its position among all operations of the simulation. */
    long order();

    /** An operation on a file. */
    sealed interface OfFile extends PendingOperation {

        Inode inode();
    }

    /** An operation that writes data to a file. */
    sealed interface Bytes extends OfFile {

        /** Returns the file offset of the data. */
        long offset();

        /** Returns the data, which must not be modified. */
        MemorySegment bytes();
    }

    /** An increase in file length. The new part reads as zeros until it is written. */
    record Extend(long order, Inode inode, long size) implements OfFile {}

    /** A write call. The disk writes each of its sectors atomically. */
    record Write(long order, Inode inode, long offset, MemorySegment bytes) implements Bytes {}

    /** A page that was changed through a mapping. The disk writes it sector by sector. */
    record PageStore(long order, Inode inode, int page, Page before, Page after) implements Bytes {

        @Override
        public long offset() {
            return (long) page * Page.BYTES;
        }

        @Override
        public MemorySegment bytes() {
            return MemorySegment.ofArray(after.bytes()).asReadOnly();
        }
    }

    /** An operation on the entries of a directory. */
    sealed interface OfDirectory extends PendingOperation {

        DirectoryNode directory();

        /** Returns the file that is linked or unlinked. */
        Inode inode();
    }

    /** A file was created. */
    record Create(long order, DirectoryNode directory, String name, Inode inode)
            implements OfDirectory {}

    /** A file was renamed, atomically. */
    record Rename(long order, DirectoryNode directory, String from, String to, Inode inode)
            implements OfDirectory {}

    /** A name was removed. */
    record Unlink(long order, DirectoryNode directory, String name, Inode inode)
            implements OfDirectory {}
}
