package dev.logkv.server.type.stream;

import dev.logkv.server.command.Call;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses the ids and looks up the groups that the arguments of stream commands name. */
final class StreamArguments {
    private static final int ID_BYTES_MAX = 127;

    private StreamArguments() {}

    static StreamValue stream(Call call, int index) {
        return new StreamValue(call.item(index, Type.STREAM));
    }

    /**
     * Returns a consumer group, or fails if it is absent. Argument {@code index} is the stream's
     * key, and the next argument is the group's name.
     */
    static StreamGroup group(Call call, int index) {
        StreamGroup group = StreamGroup.find(stream(call, index), call.argument(index + 1));
        if (group == null) {
            throw new CommandException(noGroup(call.argument(index), call.argument(index + 1)));
        }
        return group;
    }

    /** Returns the group of a stream that exists, or fails. */
    static StreamGroup group(StreamValue stream, byte[] name) {
        StreamGroup group = StreamGroup.find(stream, name);
        if (group == null) {
            throw new CommandException(
                    "NOGROUP No such consumer group '"
                            + Text.excerpt(name)
                            + "' for key name '"
                            + Text.excerpt(stream.item().name())
                            + "'");
        }
        return group;
    }

    static String noGroup(byte[] key, byte[] group) {
        return "NOGROUP No such key '"
                + Text.excerpt(key)
                + "' or consumer group '"
                + Text.excerpt(group)
                + "'";
    }

    /** Parses an id, whose sequence number defaults to 0. */
    static StreamId id(byte[] argument) {
        return id(argument, 0);
    }

    /** Parses all arguments starting at {@code from} as ids. */
    static List<StreamId> ids(Call call, int from) {
        return call.arguments(from).stream().map(StreamArguments::id).toList();
    }

    /** Parses an id, {@code -} or {@code +}. */
    static StreamId idOrExtreme(byte[] argument, long defaultSequence) {
        if (is(argument, '-')) {
            return StreamId.MIN;
        }
        return is(argument, '+') ? StreamId.MAX : id(argument, defaultSequence);
    }

    /** Parses the start of an interval into an inclusive bound. */
    static StreamId start(byte[] argument) {
        return isExclusive(argument)
                ? excluded(argument, StreamId.MAX, 0, "start").next()
                : idOrExtreme(argument, 0);
    }

    /** Parses the end of an interval into an inclusive bound. */
    static StreamId end(byte[] argument) {
        return isExclusive(argument)
                ? excluded(argument, StreamId.MIN, -1, "end").previous()
                : idOrExtreme(argument, -1);
    }

    /** Parses an id. Returns null if the argument is not an id. */
    static @Nullable StreamId idOrNull(byte[] argument, long defaultSequence) {
        if (argument.length > ID_BYTES_MAX) {
            return null;
        }
        String text = Text.of(argument);
        int dash = text.indexOf('-');
        try {
            return dash < 0
                    ? new StreamId(unsigned(text), defaultSequence)
                    : new StreamId(
                            unsigned(text.substring(0, dash)), unsigned(text.substring(dash + 1)));
        } catch (NumberFormatException _) {
            return null;
        }
    }

    static boolean is(byte[] argument, char symbol) {
        return argument.length == 1 && argument[0] == symbol;
    }

    private static StreamId id(byte[] argument, long defaultSequence) {
        StreamId id = idOrNull(argument, defaultSequence);
        if (id == null) {
            throw new CommandException(
                    "ERR Invalid stream ID specified as stream command argument");
        }
        return id;
    }

    private static boolean isExclusive(byte[] argument) {
        return argument.length > 1 && argument[0] == '(';
    }

    private static StreamId excluded(
            byte[] argument, StreamId invalid, long defaultSequence, String side) {
        StreamId id = id(Arrays.copyOfRange(argument, 1, argument.length), defaultSequence);
        if (id.equals(invalid)) {
            throw new CommandException("ERR invalid " + side + " ID for the interval");
        }
        return id;
    }

    /**
     * Parses an unsigned number. Like Redis, this accepts leading spaces, a plus sign and leading
     * zeros.
     */
    private static long unsigned(String text) {
        return Long.parseUnsignedLong(text.stripLeading());
    }
}
