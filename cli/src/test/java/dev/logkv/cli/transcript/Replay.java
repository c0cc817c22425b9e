package dev.logkv.cli.transcript;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.cli.Cli;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs transcripts in a directory. The argument {@value #STORE} and names such as {@code a.csv} are
 * resolved against that directory, and the output omits it.
 */
record Replay(Path directory) {

    static final String STORE = "db";

    /** Matches the duration and the rates in the summary of a command. */
    private static final Pattern RATES = Pattern.compile("(?<=, in )\\d.*/s\\)");

    private static final Pattern FILE = Pattern.compile(STORE + "|[\\w-]+\\.(csv|jsonl?|txt)");

    /** Runs the steps, and returns the transcript with their output. */
    String run(Transcript transcript) throws IOException {
        Files.createDirectories(directory);
        var text = new StringBuilder(Transcript.TITLE + transcript.name() + "\n");
        for (Step step : transcript.steps()) {
            text.append(Transcript.format(step));
            switch (step) {
                case Step.Comment _ -> {}
                case Step.Write(String name, String content) ->
                        Files.writeString(directory.resolve(name), content, ISO_8859_1);
                case Step.Open open -> open(open);
                case Step.Ls() -> text.append(files());
                case Step.Run run -> text.append(output(run));
            }
        }
        return text.toString();
    }

    private void open(Step.Open step) {
        Options options = Options.builder().segmentBytes(1 << 20).freeSpaceFloor(0).build();
        try (LogKV db = LogKV.open(directory.resolve(STORE), options)) {
            Codecs.open(db, step);
        }
    }

    private String files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName() + "\n").sorted().collect(joining());
        }
    }

    private String output(Step.Run run) {
        Cli.Result result =
                Cli.runWithInput(
                        run.input().getBytes(ISO_8859_1),
                        run.arguments().stream().map(this::resolve).toArray());
        String prefix = Transcript.bytes(directory + File.separator);
        String out = RATES.matcher(result.latin1()).replaceAll("...");
        return Transcript.block("", out.replace(prefix, ""))
                + Transcript.block("! ", Transcript.bytes(result.err()).replace(prefix, ""))
                + (result.exitCode() == 0 ? "" : "[exit " + result.exitCode() + "]\n");
    }

    private Object resolve(String argument) {
        return FILE.matcher(argument).matches() ? directory.resolve(argument) : argument;
    }
}
