package dev.logkv.cli.serve;

import dev.logkv.LogKV;
import dev.logkv.cli.command.PrivateFiles;
import dev.logkv.cli.command.ReservedBuckets;
import dev.logkv.cli.migrate.report.Subject;
import dev.logkv.server.load.KeySaver;
import dev.logkv.server.rdb.RdbServer;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Writes an RDB file of a served store, for its owner alone, and leaves the store some space. */
final class SnapshotWriter implements Consumer<byte[]> {
    private static final int BUFFER_BYTES = 256 << 10;

    /** The free space below which a save fails, because the store may share the disk. */
    private static final long FREE_BYTES_MIN = 64 << 20;

    /** The file is forced this often, so that the store's fsyncs never queue behind much of it. */
    private static final long CHECK_BYTES = 16 << 20;

    private final FileChannel channel;
    private final File disk;
    private final BooleanSupplier isCancelled;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private long uncheckedBytes;

    private SnapshotWriter(FileChannel channel, File disk, BooleanSupplier isCancelled) {
        this.channel = channel;
        this.disk = disk;
        this.isCancelled = isCancelled;
    }

    /**
     * Creates the file, and returns a sentence about each kind of data that the server may not
     * load.
     *
     * @throws CancellationException once {@code isCancelled} holds
     */
    static List<String> write(LogKV store, RdbServer server, Path file, BooleanSupplier isCancelled)
            throws IOException {
        PrivateFiles.create(file);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            var writer = new SnapshotWriter(channel, file.toFile(), isCancelled);
            var examples = new LinkedHashMap<>(KeySaver.save(store, server, writer));
            writer.flush();
            store.bucketNames().stream()
                    .filter(name -> !ReservedBuckets.contains(name))
                    .forEach(name ->
                            examples.putIfAbsent(
                                    "has no buckets, so the file leaves them out",
                                    name.getBytes(StandardCharsets.UTF_8)));
            return examples.entrySet().stream()
                    .map(example ->
                            "%s %s, such as %s"
                                    .formatted(
                                            server,
                                            example.getKey(),
                                            Subject.quote(example.getValue())))
                    .toList();
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }

    @Override
    public void accept(byte[] bytes) {
        try {
            for (int done = 0; done < bytes.length; ) {
                if (!buffer.hasRemaining()) {
                    flush();
                }
                int count = Math.min(buffer.remaining(), bytes.length - done);
                buffer.put(bytes, done, count);
                done += count;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void flush() throws IOException {
        if (isCancelled.getAsBoolean()) {
            throw new CancellationException("the server is stopping");
        }
        for (buffer.flip(); buffer.hasRemaining(); ) {
            uncheckedBytes += channel.write(buffer);
        }
        buffer.clear();
        if (uncheckedBytes >= CHECK_BYTES) {
            uncheckedBytes = 0;
            channel.force(false);
            if (disk.getUsableSpace() < FREE_BYTES_MIN) {
                throw new IOException("the disk is almost full");
            }
        }
    }
}
