package dev.logkv.server.type.stream;

import dev.logkv.server.resp.CommandException;
import org.jspecify.annotations.Nullable;

/**
 * The id argument of {@code XADD}.
 *
 * @param id the requested id, or null for {@code *}, which takes the id from the clock
 */
record NewId(@Nullable StreamId id, boolean hasSequence) {
    static final NewId ANY = new NewId(null, false);

    static NewId parse(byte[] argument) {
        if (StreamArguments.is(argument, '*')) {
            return ANY;
        }
        int last = argument.length - 1;
        boolean isOpen = last > 0 && argument[last - 1] == '-' && argument[last] == '*';
        byte[] complete = isOpen ? argument.clone() : argument;
        if (isOpen) {
            complete[last] = '0';
        }
        return new NewId(StreamArguments.id(complete), !isOpen);
    }

    /**
     * Returns the new entry's id, which is greater than {@code last} even if the clock has gone
     * back. Fails the command if the requested id is too small.
     */
    StreamId after(StreamId last, long now) {
        if (last.equals(StreamId.MAX)) {
            throw new CommandException(
                    "ERR The stream has exhausted the last possible ID, unable to add more items");
        }
        StreamId lowest = id == null ? new StreamId(now, 0) : id;
        if (lowest.isAfter(last)) {
            return lowest;
        }
        if (id == null || (!hasSequence && id.millis() == last.next().millis())) {
            return last.next();
        }
        throw new CommandException(
                "ERR The ID specified in XADD is equal or smaller than the target stream top item");
    }
}
