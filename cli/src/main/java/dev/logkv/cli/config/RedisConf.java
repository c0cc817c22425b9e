package dev.logkv.cli.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.InputFile;
import dev.logkv.cli.console.Streams;
import dev.logkv.server.resp.InlineRequest;
import dev.logkv.server.resp.ProtocolException;
import dev.logkv.server.resp.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads the arguments of {@code redis-server} and the files that they name, as Redis does. */
final class RedisConf {

    /** A directive with its name in lower case. Its values may be secret. */
    record Directive(String name, List<String> values, String origin) {
        String value() {
            return String.join(" ", values);
        }
    }

    private static final int INCLUDES_MAX = 100;

    private final Streams streams;
    private final Map<String, Directive> directives = new LinkedHashMap<>();
    private int includes;

    /** Redis's working directory, which changes at each {@code dir} line. */
    private Path directory = Path.of("");

    private RedisConf(Streams streams) {
        this.streams = streams;
    }

    static RedisConf read(List<String> arguments, Streams streams) throws IOException {
        var conf = new RedisConf(streams);
        int next = 0;
        if (!arguments.isEmpty() && !arguments.getFirst().startsWith("--")) {
            conf.addFile(arguments.get(next++), false);
        }
        while (next < arguments.size()) {
            String origin = "argument " + (next + 1) + " of redis-server";
            if (!arguments.get(next).startsWith("--")) {
                throw CommandFailure.usage(origin + " must begin with --");
            }
            var words = new ArrayList<>(split(arguments.get(next++).substring(2), origin));
            // Treat the argument after --requirepass as its value even if it looks like an option,
            // because a password can begin with hyphens.
            boolean takesAny = words.equals(List.of("requirepass"));
            while (next < arguments.size() && (takesAny || !arguments.get(next).startsWith("--"))) {
                if (words.size() > 1 && arguments.get(next).matches("-|.*\\.conf")) {
                    throw CommandFailure.usage("the configuration file must be the first argument");
                }
                words.add(arguments.get(next++));
                takesAny = false;
            }
            conf.add(words, origin);
        }
        return conf;
    }

    /**
     * Returns the directives by name. If a name is repeated, the last directive wins, except for
     * {@code save}. Each user and each module has its own key, such as {@code "user NAME"}.
     */
    Map<String, Directive> directives() {
        return directives;
    }

    Path directory() {
        return directory;
    }

    private void addFile(String name, boolean isIncluded) throws IOException {
        if (++includes > INCLUDES_MAX) {
            throw CommandFailure.usage("too many files are included; does one include itself?");
        }
        for (Path path : filesOf(name, isIncluded)) {
            var file = new InputFile(path);
            List<String> lines = ConfigFile.text(file, streams).lines().toList();
            for (int i = 0; i < lines.size(); i++) {
                String origin = file + ":" + (i + 1);
                if (!ConfigLine.isBlank(lines.get(i))) {
                    add(split(lines.get(i), origin), origin);
                }
            }
        }
    }

    /** Returns the file with exactly this name if it exists; otherwise expands any wildcards. */
    private List<Path> filesOf(String name, boolean isIncluded) throws IOException {
        if (!Glob.isPattern(name) || exists(directory, name)) {
            return List.of(directory.resolve(name));
        }
        List<Path> files = Glob.expand(directory, name);
        if (files.isEmpty()) {
            // Redis ignores an include pattern that matches no file. Fail instead if the pattern
            // matches a file in the process's working directory. LogKV 0.4.0 read such a file, so
            // ignoring it could drop the server's password.
            if (!isIncluded
                    || exists(Path.of(""), name)
                    || !Glob.expand(Path.of(""), name).isEmpty()) {
                throw CommandFailure.badInput(
                        "there is no file %s, seen from %s"
                                .formatted(name, directory.toAbsolutePath()));
            }
            streams.say("warning: no file matches " + name);
        }
        return files;
    }

    private static boolean exists(Path parent, String name) {
        try {
            return Files.exists(parent.resolve(name));
        } catch (InvalidPathException _) {
            return false; // Windows allows no '*' or '?' in a path
        }
    }

    private void add(List<String> words, String origin) throws IOException {
        if (words.isEmpty() || !words.getFirst().matches("[\\w-]{1,64}")) {
            throw CommandFailure.usage(origin + ": expected a name, a space and a value");
        }
        var directive =
                new Directive(
                        Schema.name(words.getFirst()), words.subList(1, words.size()), origin);
        if (directive.name().equals("include")) {
            addFile(directive.value(), true);
        } else if (directive.name().matches("user|loadmodule") && words.size() > 1) {
            directives.put(directive.name() + " " + words.get(1), directive);
        } else if (directive.name().equals("save") && !directive.value().isEmpty()) {
            // The lines add up, until an empty one.
            directives.merge(
                    "save",
                    directive,
                    (old, more) ->
                            new Directive(
                                    "save",
                                    List.of((old.value() + " " + more.value()).strip()),
                                    origin));
        } else {
            directives.put(directive.name(), directive);
            if (directive.name().equals("dir")) {
                directory = directory.resolve(directive.value());
            }
        }
    }

    private static List<String> split(String line, String origin) {
        try {
            return Stream.of(InlineRequest.split(Text.of(line.getBytes(UTF_8))))
                    .map(word -> new String(word, UTF_8))
                    .toList();
        } catch (ProtocolException _) {
            throw CommandFailure.usage(origin + ": the quotes are unbalanced");
        }
    }
}
