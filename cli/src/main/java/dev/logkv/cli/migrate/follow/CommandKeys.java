package dev.logkv.cli.migrate.follow;

import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.report.ProgressReporter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds a command's keys by asking the source, so that unknown commands and modules work too. */
final class CommandKeys {
    /**
     * The positions of the keys among a command's arguments.
     *
     * @param first the index of the first key, or 0 if the positions depend on the arguments
     * @param last the index of the last key; a negative index counts from the end
     */
    private record Positions(long first, long last, long step) {}

    private final Deployment source;
    private final ProgressReporter progress;

    /**
     * The cached key positions by command name. {@code XGROUP} is preset to avoid a query for each
     * of its frequent calls: {@code COMMAND INFO} gives positions only for its subcommands. {@code
     * JSON.MSET} is preset so that a module that declares too few keys hides no change.
     */
    private final Map<String, Positions> known =
            new HashMap<>(
                    Map.of("XGROUP", new Positions(2, 2, 1), "JSON.MSET", new Positions(1, -1, 3)));

    CommandKeys(Deployment source, ProgressReporter progress) {
        this.source = source;
        this.progress = progress;
    }

    /** Returns the keys that a command reads or writes. */
    List<byte[]> of(Replicated command) {
        Positions positions = known.computeIfAbsent(command.name(), this::describe);
        if (positions.first() == 0) {
            command.word(command.wordCount() - 1);
            Reply keys = ask(Request.keyless("COMMAND", "GETKEYS").add(command.words().toArray()));
            return keys.refusal() == null ? keys.strings() : List.of();
        }
        List<byte[]> keys = new ArrayList<>();
        long last = positions.last() + (positions.last() < 0 ? command.wordCount() : 0);
        for (long i = positions.first(); i <= last; i += positions.step()) {
            keys.add(command.word(i));
        }
        return keys;
    }

    private Positions describe(String name) {
        Reply row = ask(Request.keyless("COMMAND", "INFO", name)).at(0);
        return row.isNull()
                        || row.at(2).list().stream()
                                .anyMatch(flag -> flag.text().equals("movablekeys"))
                ? new Positions(0, 0, 0)
                : new Positions(
                        row.at(3).number(), row.at(4).number(), Math.max(1, row.at(5).number()));
    }

    private Reply ask(Request request) {
        return progress.retry(() -> source.call(request));
    }
}
