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
 * The build step that generates the man page and the bash completion script from the command's
 * model. It also compresses the man page and the changelog, as Debian requires.
 */
final class SystemFiles {

    private SystemFiles() {}

    /**
     * Generates the files. The arguments are the output directory, version, build timestamp and
     * changelog.
     */
    public static void main(String[] args) throws IOException {
        Path target = Files.createDirectories(Path.of(args[0]));
        var out = new ByteArrayOutputStream();
        CommandTree logkv = commands(out);

        String page = new ManPage(logkv.model(), args[1], args[2].substring(0, 10)).text();
        Files.writeString(target.resolve("logkv.1"), page);
        compress(page.getBytes(StandardCharsets.UTF_8), target.resolve("logkv.1.gz"));

        int exitCode = logkv.execute("completion");
        if (exitCode != 0) {
            throw new IllegalStateException("'logkv completion' exited with code " + exitCode);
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

    /** Writes a gzip file as 'gzip -9n' does: with maximum compression and no timestamp. */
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
        compressed[8] = 2; // the XFL header flag for maximum compression, which Java does not set
        Files.write(target, compressed);
    }
}
