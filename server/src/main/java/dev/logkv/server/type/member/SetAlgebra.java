package dev.logkv.server.type.member;

import dev.logkv.server.command.Call;
import dev.logkv.server.keyspace.Item;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** Intersection and difference of the members of tables, in any order. */
public final class SetAlgebra {
    private SetAlgebra() {}

    /**
     * Charges an input key to the command's memory limit, because a command may have very many
     * inputs. Returns the input.
     */
    public static Item retain(Call call, Item input) {
        MemberCommands.reserve(call, input.body());
        return input;
    }

    /** Visits at most {@code limit} members that all inputs have, and returns their number. */
    public static long intersection(
            List<MemberTable> inputs, long limit, Consumer<byte[]> visitor) {
        List<MemberTable> bySize =
                inputs.stream().sorted(Comparator.comparingLong(MemberTable::size)).toList();

        long[] count = {0};
        try (var others = new Probes(bySize.getFirst(), bySize.subList(1, bySize.size()))) {
            others.open();
            bySize.getFirst()
                    .forEachWhile(entry -> {
                        if (others.all(true, entry.member())) {
                            visitor.accept(entry.member());
                            count[0]++;
                        }
                        return count[0] < limit;
                    });
        }
        return count[0];
    }

    /** Visits the entries of the first input whose members no other input has. */
    public static void difference(List<MemberTable> inputs, Consumer<MemberTable.Entry> visitor) {
        List<MemberTable> rest = inputs.stream().skip(1).filter(input -> input.size() > 0).toList();
        try (var others = new Probes(inputs.getFirst(), rest)) {
            others.open();
            inputs.getFirst()
                    .forEach(entry -> {
                        if (others.all(false, entry.member())) {
                            visitor.accept(entry);
                        }
                    });
        }
    }
}
