package dev.logkv.engine.backup.format;

import static dev.logkv.testkit.fuzz.FuzzOracle.require;

import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.EnvelopeFuzz;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.testkit.fuzz.FuzzOracle;
import dev.logkv.testkit.fuzz.FuzzTarget;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Fuzzes the backup metadata file. An accepted backup must survive being written and read again,
 * and the histories derived from it must contain it.
 */
public final class BackupFuzz {

    private static final int FILE_BYTES = 64;
    private static final int BODY_CHECKSUM = 84;

    public static final FuzzTarget TARGET =
            new FuzzTarget(
                    "backup",
                    BackupFuzz.class,
                    BackupFuzz::fuzzerTestOneInput,
                    List.of(
                            GoldenBackupTest.golden(1),
                            GoldenBackupTest.golden(2),
                            GoldenBackupTest.golden(3)));

    private BackupFuzz() {}

    public static void fuzzerTestOneInput(byte[] input) {
        FuzzOracle.reads(input.length, () -> read(input));
        FuzzOracle.reads(input.length, () -> read(sealed(input)));
    }

    private static void read(byte[] input) {
        MemorySegment header = MemorySegment.ofArray(input);
        long number = input.length < Envelope.BYTES ? 0 : Envelope.fileNumber(header);
        StoredBackup backup = BackupFormat.read(input, number);
        require(
                BackupFormat.read(BackupFormat.toBytes(backup), number).equals(backup),
                "another backup");
        for (History history : History.all(List.of(backup), _ -> true)) {
            require(history.contains(backup), "a history without its end");
        }
    }

    /** Returns a copy with valid checksums and a correct length field. */
    private static byte[] sealed(byte[] input) {
        byte[] sealed = input.clone();
        if (sealed.length >= BackupFormat.HEADER_BYTES) {
            MemorySegment bytes = MemorySegment.ofArray(sealed);
            CRC32C body = new CRC32C();
            body.update(
                    sealed, BackupFormat.HEADER_BYTES, sealed.length - BackupFormat.HEADER_BYTES);
            bytes.set(Layouts.U64, FILE_BYTES, sealed.length);
            bytes.set(Layouts.U32, BODY_CHECKSUM, (int) body.getValue());
            EnvelopeFuzz.seal(bytes);
        }
        return sealed;
    }
}
