package dev.logkv.server.type.member;

import dev.logkv.server.command.Call;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.storage.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** {@code HRANDFIELD}, {@code SRANDMEMBER} and {@code ZRANDMEMBER}. */
public final class RandomMembers {

    /** The length of an empty bulk string in a reply. */
    private static final int REPLY_ELEMENT_BYTES_MIN = 6;

    /** A random choice costs about as much as reading this many entries in order. */
    private static final int ENTRIES_PER_CHOICE = 8;

    private final Call call;
    private final MemberTable table;

    /** Writes the value that follows each member; null for members only. */
    private final @Nullable Consumer<MemberTable.Entry> valueWriter;

    private RandomMembers(
            Call call, MemberTable table, @Nullable Consumer<MemberTable.Entry> valueWriter) {
        this.call = call;
        this.table = table;
        this.valueWriter = valueWriter;
    }

    /** Runs a command of the form {@code key [count]}. */
    public static void run(Call call, Function<Call, MemberTable> lookup) {
        if (call.count() > 3) {
            throw CommandException.syntax();
        }
        if (call.count() == 3) {
            long count = count(call);
            new RandomMembers(call, lookup.apply(call), null).reply(count);
        } else {
            MemberTable table = lookup.apply(call);
            if (table.item().exists()) {
                new RandomMembers(call, table, null).writeWithRepeats(1);
            } else {
                call.reply().nil();
            }
        }
    }

    /** Runs a command of the form {@code key [count [option]]}, whose option asks for values. */
    public static void run(
            Call call,
            Function<Call, MemberTable> lookup,
            String option,
            Consumer<MemberTable.Entry> valueWriter) {
        if (call.count() <= 3) {
            run(call, lookup);
            return;
        }
        long count = count(call);
        if (call.count() > 4 || !call.keyword(3).equals(option)) {
            throw CommandException.syntax();
        }
        if (Math.abs(count) > Long.MAX_VALUE / 2) {
            throw new CommandException("ERR value is out of range");
        }
        new RandomMembers(call, lookup.apply(call), valueWriter).reply(count);
    }

    private static long count(Call call) {
        long count = call.integer(2);
        if (count == Long.MIN_VALUE) {
            throw new CommandException(
                    "ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807");
        }
        return count;
    }

    private void reply(long count) {
        long length = count < 0 && table.size() > 0 ? -count : Math.clamp(count, 0, table.size());
        if (count < 0) {
            // Check the memory limit: a negative count allows repeats, so the reply can be far
            // larger than the collection.
            call.reserve(Math.min(length, Integer.MAX_VALUE) * REPLY_ELEMENT_BYTES_MIN);
        }
        call.reply().array(valueWriter == null || call.reply().isResp3() ? length : 2 * length);
        if (length == 0) {
            return;
        }
        if (count < 0) {
            writeWithRepeats(length);
        } else {
            writeDistinct(length);
        }
    }

    private void writeWithRepeats(long count) {
        RandomGenerator random = call.keyspace().random();
        if (count / ENTRIES_PER_CHOICE > table.size()) {
            var all = new ArrayList<MemberTable.Entry>();
            table.forEach(entry -> all.add(retain(entry)));
            for (long i = 0; i < count; i++) {
                write(all.get(random.nextInt(all.size())));
            }
            return;
        }
        long left = count;
        for (MemberTable.Entry entry; left > 0 && (entry = table.random()) != null; left--) {
            write(entry);
        }
        writeInOnePass(left, table.size(), true, Set.of());
    }

    private void writeDistinct(long count) {
        var seen = new HashSet<Bytes>();
        // Unevenly spread hashes can make sampling return the same few members, so limit the
        // choices.
        long choices = count > table.size() / ENTRIES_PER_CHOICE ? 0 : 2 * count;
        for (MemberTable.Entry entry;
                seen.size() < count && choices-- > 0 && (entry = table.random()) != null; ) {
            if (seen.add(new Bytes(entry.member()))) {
                MemberCommands.reserve(call, entry.member());
                write(entry);
            }
        }
        writeInOnePass(count - seen.size(), table.size() - seen.size(), false, seen);
    }

    /**
     * Writes random members in one scan and in constant memory, by selection sampling (Knuth's
     * Algorithm S). With repeats, a chosen member stays a candidate, which selects uniformly among
     * the multisets.
     *
     * @param candidates the number of members that are not skipped
     */
    private void writeInOnePass(
            long count, long candidates, boolean mayRepeat, Set<Bytes> skipped) {
        if (count == 0) {
            return;
        }
        long[] wanted = {count};
        long[] places = {mayRepeat ? candidates + count - 1 : candidates};
        table.forEachWhile(entry -> {
            boolean isCandidate = skipped.isEmpty() || !skipped.contains(new Bytes(entry.member()));
            while (isCandidate
                    && wanted[0] > 0
                    && call.keyspace().random().nextLong(places[0]--) < wanted[0]) {
                write(entry);
                wanted[0]--;
                isCandidate = mayRepeat;
            }
            return wanted[0] > 0;
        });
        if (wanted[0] > 0) {
            throw new IllegalStateException(
                    "a collection has fewer members than its size of " + table.size());
        }
    }

    private MemberTable.Entry retain(MemberTable.Entry entry) {
        MemberCommands.reserve(call, entry.member());
        if (valueWriter == null) {
            // The value is never read, so it need not be copied.
            return entry;
        }
        MemberTable.Entry retained = entry.retained();
        call.reserve(retained.value().length);
        return retained;
    }

    private void write(MemberTable.Entry entry) {
        if (valueWriter != null && call.reply().isResp3()) {
            call.reply().array(2);
        }
        call.reply().bulk(entry.member());
        if (valueWriter != null) {
            valueWriter.accept(entry);
        }
    }
}
