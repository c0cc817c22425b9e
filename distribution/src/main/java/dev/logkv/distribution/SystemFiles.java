package dev.logkv.distribution;

import dev.logkv.cli.Commands;
import dev.logkv.cli.command.CommandTree;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Streams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Writes what a system has beside a command, from what the command says of itself: a man page, and
 * the script with which bash completes it. Also what Debian wants compressed.
 */
final class SystemFiles {

    private SystemFiles() {}

    /** Takes the directory to write into, the version, the time of the build and the changelog. */
    public static void main(String[] args) throws IOException {
        Path target = Files.createDirectories(Path.of(args[0]));
        var out = new ByteArrayOutputStream();
        CommandTree logkv = commands(out);

        String page = new ManPage(logkv.model(), args[1], args[2].substring(0, 10)).text();
        Files.writeString(target.resolve("logkv.1"), page);
        compress(page.getBytes(StandardCharsets.UTF_8), target.resolve("logkv.1.gz"));

        int exitCode = logkv.execute("completion");
        if (exitCode != 0) {
            throw new IllegalStateException("'logkv completion' ended with " + exitCode);
        }
        Files.write(target.resolve("logkv"), out.toByteArray());

        compress(Files.readAllBytes(Path.of(args[3])), target.resolve("changelog.gz"));
    }

    private static CommandTree commands(OutputStream out) {
        Stores none =
                new Stores() {
                    @Override
                    public Session open(Path directory) {
                        throw new IllegalStateException("a store is not needed here: " + directory);
                    }

                    @Override
                    public Session openExisting(Path directory) {
                        return open(directory);
                    }
                };
        return Commands.all(Streams.of(InputStream.nullInputStream(), out, System.err), none);
    }

    /** Writes a gzip file as 'gzip -9n' does: as small as can be, and without a time. */
    private static void compress(byte[] bytes, Path target) throws IOException {
        var file = new ByteArrayOutputStream();
        try (var gzip =
                new GZIPOutputStream(file) {
                    {
                        def.setLevel(Deflater.BEST_COMPRESSION);
                    }
                }) {
            gzip.write(bytes);
        }
        byte[] compressed = file.toByteArray();
        compressed[8] = 2; // the header's word for the best compression, which Java leaves out
        Files.write(target, compressed);
    }
}
