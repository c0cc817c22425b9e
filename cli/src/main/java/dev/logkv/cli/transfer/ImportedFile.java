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
 * An open input file of an import.
 *
 * @param name the file, as messages name it
 * @param input counts the bytes read
 * @param content its records and detected format
 */
record ImportedFile(InputFile name, CountedInput input, RecordFile content) implements Closeable {

    /** The message for a compressed file that cannot be read to its end. */
    static final String CUT_OFF = "the compressed data is corrupt or truncated";

    /**
     * Opens a file and detects its format. A regular file is scanned once in advance to detect its
     * encoding.
     *
     * @throws CommandFailure if the file is unreadable, or the options do not fit it
     */
    static ImportedFile open(InputFile file, Streams streams, KeyRule key, ReadOptions options)
            throws IOException {
        var input = new CountedInput(file.open(streams));
        try (InputStream again = prescan(file, streams, options)) {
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

    private static @Nullable InputStream prescan(
            InputFile file, Streams streams, ReadOptions options) throws IOException {
        return file.isReadableAgain() && options.encoding() == null ? file.open(streams) : null;
    }

    @Override
    public void close() throws IOException {
        content.records().close();
    }
}
