package dev.logkv.distribution;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * The build step that copies the jar of zstd-jni without the native libraries of platforms on which
 * an archive cannot run. The jar has 18 of them, which are nearly all of its size.
 */
final class ZstdJar {

    private ZstdJar() {}

    /**
     * Writes the copy. The arguments are the jar, the output directory, and a regular expression
     * for the platforms to keep, such as {@code linux/amd64}.
     */
    public static void main(String[] args) throws IOException {
        Path source = Path.of(args[0]);
        Path copy = Files.createDirectories(Path.of(args[1])).resolve(source.getFileName());
        Pattern unwanted = Pattern.compile("(?!(" + args[2] + ")/).*/libzstd-jni-[^/]*");
        try (var jar = new ZipFile(source.toFile());
                var out = new ZipOutputStream(Files.newOutputStream(copy))) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                if (!unwanted.matcher(entry.getName()).matches()) {
                    var copied = new ZipEntry(entry.getName());
                    copied.setTimeLocal(entry.getTimeLocal()); // for reproducible builds
                    out.putNextEntry(copied);
                    try (InputStream content = jar.getInputStream(entry)) {
                        content.transferTo(out);
                    }
                }
            }
        }
    }
}
