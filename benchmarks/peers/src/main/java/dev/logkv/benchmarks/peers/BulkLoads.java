package dev.logkv.benchmarks.peers;

import static org.lmdbjava.DbiFlags.MDB_CREATE;
import static org.lmdbjava.EnvFlags.MDB_NOSYNC;
import static org.lmdbjava.EnvFlags.MDB_WRITEMAP;
import static org.lmdbjava.PutFlags.MDB_APPEND;

import dev.logkv.benchmarks.engine.BulkEntries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.Txn;
import org.rocksdb.CompressionType;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/** The peers' bulk loads of sorted entries. Each returns when everything is durable. */
final class BulkLoads {

    private static final long SST_FILE_BYTES = 64L << 20;
    private static final long LMDB_MAP_BYTES = 64L << 30;

    private BulkLoads() {}

    /** Writes SST files on one thread and ingests them. */
    static void rocksDb(Path directory, BulkEntries entries) throws IOException {
        RocksDB.loadLibrary();
        List<String> files = new ArrayList<>();
        try (Options options =
                        new Options()
                                .setCreateIfMissing(true)
                                .setCompressionType(CompressionType.NO_COMPRESSION);
                EnvOptions environment = new EnvOptions();
                RocksDB db = RocksDB.open(options, directory.toString());
                IngestExternalFileOptions ingest =
                        new IngestExternalFileOptions().setMoveFiles(true)) {
            boolean more = entries.next();
            while (more) {
                try (SstFileWriter writer = new SstFileWriter(environment, options)) {
                    String file = directory.resolve("load-" + files.size() + ".sst").toString();
                    writer.open(file);
                    for (long bytes = 0; bytes < SST_FILE_BYTES && more; more = entries.next()) {
                        writer.put(entries.key(), entries.value());
                        bytes += entries.key().length + entries.value().length;
                    }
                    writer.finish();
                    files.add(file);
                }
            }
            db.ingestExternalFile(files, ingest);
            syncFiles(directory);
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void syncFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                try (FileChannel channel = FileChannel.open(file)) {
                    channel.force(true);
                }
            }
        }
    }

    /** Appends all entries in one write transaction. */
    static void lmdb(Path directory, BulkEntries entries) {
        ByteBuffer key = ByteBuffer.allocateDirect(entries.key().length);
        ByteBuffer value = ByteBuffer.allocateDirect(entries.value().length);
        try (Env<ByteBuffer> env =
                Env.create()
                        .setMapSize(LMDB_MAP_BYTES)
                        .setMaxDbs(1)
                        .open(directory.toFile(), MDB_WRITEMAP, MDB_NOSYNC)) {
            Dbi<ByteBuffer> dbi = env.openDbi("entries", MDB_CREATE);
            try (Txn<ByteBuffer> transaction = env.txnWrite()) {
                while (entries.next()) {
                    key.clear().put(entries.key()).flip();
                    value.clear().put(entries.value()).flip();
                    dbi.put(transaction, key, value, MDB_APPEND);
                }
                transaction.commit();
            }
            env.sync(true);
        }
    }
}
