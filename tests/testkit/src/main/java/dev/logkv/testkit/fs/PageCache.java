package dev.logkv.testkit.fs;

import static java.util.Objects.requireNonNull;

import dev.logkv.testkit.fs.PendingOperation.Create;
import dev.logkv.testkit.fs.PendingOperation.Extend;
import dev.logkv.testkit.fs.PendingOperation.OfDirectory;
import dev.logkv.testkit.fs.PendingOperation.OfFile;
import dev.logkv.testkit.fs.PendingOperation.PageStore;
import dev.logkv.testkit.fs.PendingOperation.Rename;
import dev.logkv.testkit.fs.PendingOperation.Unlink;
import dev.logkv.testkit.fs.PendingOperation.Write;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * The file system state that survives a process crash, including unsynced changes. A later power
 * loss can still discard those.
 *
 * @param directories the entries of each directory
 * @param files the contents of each file
 * @param pending the operations that are not yet durable, in order
 */
record PageCache(
        List<DirectoryEntries> directories,
        Map<Inode, FileContents> files,
        List<PendingOperation> pending) {

    /** The durable and the current entries of a directory. */
    record DirectoryEntries(
            Path path, SortedMap<String, Inode> durable, SortedMap<String, Inode> current) {}

    /** The durable and the current content of a file. */
    record FileContents(Content durable, Content observed) {}

    /** A file in the target file system, with its pending operations. */
    private record Copy(Inode inode, List<OfFile> pending) {}

    /** Copies this state into an empty file system. */
    void restore(SimulatedFileSystem fs) {
        Map<Inode, Copy> copies = new HashMap<>();
        files.forEach((inode, contents) ->
                copies.put(inode, new Copy(fs.newInode(contents.durable()), new ArrayList<>())));
        for (DirectoryEntries entries : directories) {
            DirectoryNode node = fs.node(entries.path());
            entries.durable()
                    .forEach((name, inode) -> node.durable.put(name, of(inode, copies).inode()));
            entries.current()
                    .forEach((name, inode) -> node.current.put(name, of(inode, copies).inode()));
        }
        for (PendingOperation operation : pending) {
            long order = fs.nextOrder();
            switch (operation) {
                case OfDirectory of -> {
                    DirectoryNode node = fs.node(of.directory().path);
                    node.pending.add(copy(of, order, node, of(of.inode(), copies).inode()));
                }
                case OfFile of -> {
                    Copy file = of(of.inode(), copies);
                    file.pending().add(copy(of, order, file.inode()));
                }
            }
        }
        files.forEach((inode, contents) -> {
            Copy file = of(inode, copies);
            file.inode().resume(contents.observed(), file.pending(), inode.linked);
        });
    }

    private static Copy of(Inode inode, Map<Inode, Copy> copies) {
        return requireNonNull(copies.get(inode), "a file that was not reachable");
    }

    private static OfDirectory copy(
            OfDirectory operation, long order, DirectoryNode node, Inode inode) {
        return switch (operation) {
            case Create create -> new Create(order, node, create.name(), inode);
            case Rename rename -> new Rename(order, node, rename.from(), rename.to(), inode);
            case Unlink unlink -> new Unlink(order, node, unlink.name(), inode);
        };
    }

    private static OfFile copy(OfFile operation, long order, Inode inode) {
        return switch (operation) {
            case Extend extend -> new Extend(order, inode, extend.size());
            case Write write -> new Write(order, inode, write.offset(), write.bytes());
            case PageStore store ->
                    new PageStore(order, inode, store.page(), store.before(), store.after());
        };
    }
}
