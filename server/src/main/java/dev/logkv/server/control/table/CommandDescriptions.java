package dev.logkv.server.control.table;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Writes a command's metadata as replies to {@code COMMAND INFO} and {@code COMMAND DOCS}. */
final class CommandDescriptions {
    private CommandDescriptions() {}

    static void writeInfo(ReplyBuffer reply, Command command) {
        KeyPositions keys = command.keys();
        reply.array(10);
        reply.bulk(command.name());
        reply.integer(command.arity());
        writeSet(reply, flags(command));
        reply.integer(keys.first());
        reply.integer(keys.last());
        reply.integer(keys.step());
        writeSet(
                reply,
                command.categories().stream().map(category -> "@" + category.label()).toList());
        writeTips(reply, command);
        writeKeySpecifications(reply, command);
        if (command.subcommands().isEmpty()) {
            reply.set(0);
        } else {
            reply.array(command.subcommands().size());
            command.subcommands().forEach(subcommand -> writeInfo(reply, subcommand));
        }
    }

    /**
     * Writes a map from names to documentation. The usage line serves as the summary, a field that
     * {@code redis-cli} requires.
     */
    static void writeDocs(ReplyBuffer reply, Collection<Command> commands) {
        reply.map(commands.size());
        for (Command command : commands) {
            List<Argument> arguments = Argument.parse(command.syntax());
            reply.bulk(command.name());
            reply.map(
                    2 + (arguments.isEmpty() ? 0 : 1) + (command.subcommands().isEmpty() ? 0 : 1));
            List.of("summary", command.usage(), "group", Text.label(command.group()))
                    .forEach(reply::bulk);
            if (!arguments.isEmpty()) {
                reply.bulk("arguments");
                Argument.write(reply, arguments);
            }
            if (!command.subcommands().isEmpty()) {
                reply.bulk("subcommands");
                writeDocs(reply, command.subcommands());
            }
        }
    }

    private static List<String> flags(Command command) {
        var flags = new ArrayList<String>();
        addIf(flags, command.has(Flag.WRITE), "write");
        addIf(flags, command.has(Flag.READONLY), "readonly");
        addIf(flags, command.has(Flag.GROWS), "denyoom");
        addIf(flags, command.has(Flag.ADMIN), "admin");
        addIf(flags, command.group() == Group.PUBSUB, "pubsub");
        addIf(flags, command.has(Flag.BLOCKING), "blocking");
        addIf(flags, command.has(Flag.FAST), "fast");
        addIf(flags, command.has(Flag.NO_AUTH), "no_auth");
        addIf(flags, command.keys().areMovable(), "movablekeys");
        return flags;
    }

    /**
     * Writes Redis's command tips, which tell cluster clients to send changes of function libraries
     * to every master.
     */
    private static void writeTips(ReplyBuffer reply, Command command) {
        List<String> tips =
                command.has(Flag.ON_LIBRARIES) && command.has(Flag.WRITE)
                        ? List.of("request_policy:all_shards", "response_policy:all_succeeded")
                        : List.of();
        reply.set(tips.size());
        tips.forEach(reply::bulk);
    }

    /**
     * Writes where a command's keys are, and their flags. If the first key has other flags than the
     * rest, as in {@code LMOVE}, it gets a specification of its own.
     */
    private static void writeKeySpecifications(ReplyBuffer reply, Command command) {
        KeyPositions keys = command.keys();
        boolean hasRange = keys.first() > 0;
        List<String> first = KeyFlags.of(command, 0);
        List<String> others = KeyFlags.of(command, hasRange ? 1 : 0);
        boolean isSplit = keys.last() != keys.first() && !first.equals(others);
        reply.set(
                Stream.of(hasRange, isSplit, keys.countIndex() > 0, keys.search() != null)
                        .filter(isPresent -> isPresent)
                        .count());
        if (isSplit) {
            writeRange(reply, first, keys.first(), keys.first(), 1);
            writeRange(reply, others, keys.first() + keys.step(), keys.last(), keys.step());
        } else if (hasRange) {
            writeRange(reply, first, keys.first(), keys.last(), keys.step());
        }
        if (keys.countIndex() > 0) {
            beginKeySpecification(reply, others);
            beginAt(reply, keys.countIndex());
            writeSearch(
                    reply,
                    "keynum",
                    List.of("keynumidx", "firstkey", "keystep"),
                    0,
                    1,
                    keys.countedStep());
        }
        // Report the key positions as unknown, so that clients ask COMMAND GETKEYS.
        if (keys.search() != null) {
            beginKeySpecification(reply, others);
            writeSearch(reply, "unknown", List.of());
            reply.bulk("find_keys");
            writeSearch(reply, "unknown", List.of());
        }
    }

    private static void writeRange(
            ReplyBuffer reply, List<String> flags, int first, int last, int step) {
        beginKeySpecification(reply, flags);
        beginAt(reply, first);
        writeSearch(
                reply,
                "range",
                List.of("lastkey", "keystep", "limit"),
                last < 0 ? last : last - first,
                step,
                0);
    }

    private static void beginKeySpecification(ReplyBuffer reply, List<String> flags) {
        reply.map(3);
        reply.bulk("flags");
        writeSet(reply, flags);
        reply.bulk("begin_search");
    }

    private static void beginAt(ReplyBuffer reply, int index) {
        writeSearch(reply, "index", List.of("index"), index);
        reply.bulk("find_keys");
    }

    private static void writeSearch(
            ReplyBuffer reply, String type, List<String> fields, int... values) {
        reply.map(2);
        List.of("type", type, "spec").forEach(reply::bulk);
        reply.map(values.length);
        for (int i = 0; i < values.length; i++) {
            reply.bulk(fields.get(i));
            reply.integer(values[i]);
        }
    }

    static void writeSet(ReplyBuffer reply, List<String> words) {
        reply.set(words.size());
        words.forEach(reply::status);
    }

    private static void addIf(List<String> words, boolean condition, String word) {
        if (condition) {
            words.add(word);
        }
    }
}
