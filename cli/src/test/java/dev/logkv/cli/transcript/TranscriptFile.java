package dev.logkv.cli.transcript;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A file of {@link Transcript}s.
 *
 * @param introduction the text before the first case
 */
record TranscriptFile(Path path, String introduction, List<String> cases) {

    /** The transcripts of the import, relative to the module. */
    static final Path IMPORT = Path.of("src/test/transcripts/import");

    /** Reads the {@code .txt} files of a directory. */
    static List<TranscriptFile> allIn(Path directory) throws IOException {
        var files = new ArrayList<TranscriptFile>();
        try (Stream<Path> paths = Files.list(directory)) {
            for (Path path : paths.filter(p -> p.toString().endsWith(".txt")).sorted().toList()) {
                var parts =
                        List.of(
                                Files.readString(path)
                                        .split("(?<=\n)(?=" + Transcript.TITLE + ")"));
                files.add(
                        new TranscriptFile(path, parts.getFirst(), parts.subList(1, parts.size())));
            }
        }
        return files;
    }
}
