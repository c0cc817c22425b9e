package dev.logkv.cli.transfer;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.CountedInput;
import dev.logkv.cli.command.InputFile;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.KeyRule;
import dev.logkv.cli.record.ReadOptions;
import dev.logkv.cli.record.RecordFile;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * A file whose records are being imported.
 *
 * @param name what messages call it
 * @param input counts what was read
 * @param content its records, and what was found out of it
 */
record ImportedFile(InputFile name, CountedInput input, RecordFile content) implements Closeable {

    /** What is wrong with a compressed file that cannot be read to its end. */
    static final String CUT_OFF = "the compressed data is corrupt or truncated";

    /**
     * Reads the beginning, and looks through the whole file if it can be read twice.
     *
     * @throws CommandFailure if it cannot be read, or not with these options
     */
    static ImportedFile open(InputFile file, Streams streams, KeyRule key, ReadOptions options)
            throws IOException {
        var input = new CountedInput(file.open(streams));
        try (InputStream again = lookThrough(file, streams, options)) {
            return new ImportedFile(
                    file, input, RecordFile.open(file.path(), input, again, key, options));
        } catch (BadRecordException e) {
            input.close();
            throw CommandFailure.of(e, file + ": " + e.getMessage());
        } catch (IllegalArgumentException e) {
            input.close();
            throw CommandFailure.usage(file + ": " + e.getMessage());
        } catch (EOFException | ZipException e) {
            input.close();
            throw CommandFailure.badInput(file + ": " + CUT_OFF);
        } catch (IOException e) {
            input.close();
            throw e;
        }
    }

    private static @Nullable InputStream lookThrough(
            InputFile file, Streams streams, ReadOptions options) throws IOException {
        return file.isReadableAgain() && options.encoding() == null ? file.open(streams) : null;
    }

    @Override
    public void close() throws IOException {
        content.records().close();
    }
}
