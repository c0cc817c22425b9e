package dev.logkv.benchmarks.peers;

import dev.logkv.benchmarks.engine.Scale;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.OptimisticTransactionDB;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.Transaction;
import org.rocksdb.TransactionDB;
import org.rocksdb.TransactionDBOptions;
import org.rocksdb.WriteOptions;

/** The adapter for RocksDB with optimistic or pessimistic transactions. */
final class RocksDbTransactions extends RocksDbEngine {

    /** The status codes after which a transaction is retried. */
    private static final Set<Status.Code> AGAIN =
            EnumSet.of(Status.Code.Busy, Status.Code.TryAgain, Status.Code.TimedOut);

    private final Function<WriteOptions, Transaction> beginner;

    private RocksDbTransactions(Path directory, Scale scale, Opener<?> opener) {
        super(directory, scale, COMMON, opener, Options::new);
        this.beginner =
                db() instanceof OptimisticTransactionDB optimistic
                        ? optimistic::beginTransaction
                        : ((TransactionDB) db())::beginTransaction;
    }

    static RocksDbTransactions optimistic(Path directory, Scale scale) {
        return new RocksDbTransactions(directory, scale, OptimisticTransactionDB::open);
    }

    static RocksDbTransactions withLocks(Path directory, Scale scale) {
        return new RocksDbTransactions(
                directory,
                scale,
                (options, path) -> TransactionDB.open(options, new TransactionDBOptions(), path));
    }

    /** Reads one key in a transaction. The transaction writes nothing, so it is not committed. */
    @Override
    public byte @Nullable [] getInTransaction(byte[] key) {
        try (Transaction transaction = beginner.apply(writes())) {
            return transaction.get(reads(), key);
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void modify(byte[] key, Function<byte @Nullable [], byte[]> change) {
        while (true) {
            try (Transaction transaction = beginner.apply(writes())) {
                transaction.put(key, change.apply(transaction.getForUpdate(reads(), key, true)));
                transaction.commit();
                return;
            } catch (RocksDBException e) {
                Status status = e.getStatus();
                if (status == null || !AGAIN.contains(status.getCode())) {
                    throw new IllegalStateException(e);
                }
            }
        }
    }
}
