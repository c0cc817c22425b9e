package dev.logkv.server.type.string;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.READ_WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Permission;
import dev.logkv.server.command.Rows;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** {@code BITFIELD} and {@code BITFIELD_RO}, which treat a string as packed integers. */
final class BitfieldCommands {
    private enum Action {
        GET,
        SET,
        INCRBY
    }

    private enum Overflow {
        WRAP,
        SAT,
        FAIL
    }

    private record Operation(Action action, Bitfield field, long operand, Overflow overflow) {}

    /** The approximate heap size of an operation. */
    private static final int OPERATION_BYTES = 72;

    private BitfieldCommands() {}

    static void declare(Rows group) {
        group.grow(
                        "bitfield",
                        -2,
                        "key [GET type offset | SET type offset value | INCRBY type offset increment | OVERFLOW <WRAP | SAT | FAIL> ...]")
                .keys(KeyPositions.FIRST, (request, _) -> permission(request))
                .ordinary()
                .runs(call -> run(call, true));
        group.read("bitfield_ro", -2, "key [GET type offset ...]")
                .key(READ)
                .ordinary(FAST)
                .runs(call -> run(call, false));
    }

    /**
     * Returns the permission that a request needs: read if it is well-formed and only reads, and
     * otherwise read and write.
     */
    private static Permission permission(byte[][] request) {
        int index = 2;
        while (index < request.length) {
            switch (Text.excerpt(request[index]).toUpperCase(Locale.ROOT)) {
                case "GET" -> index += 3;
                case "OVERFLOW" -> index += 2;
                default -> {
                    return READ_WRITE;
                }
            }
        }
        return index == request.length ? READ : READ_WRITE;
    }

    private static void run(Call call, boolean mayWrite) {
        List<Operation> operations = parse(call);
        long writtenEnd = 0;
        for (Operation operation : operations) {
            if (operation.action() != Action.GET) {
                writtenEnd = Math.max(writtenEnd, operation.field().endBytes());
            }
        }
        if (writtenEnd > 0 && !mayWrite) {
            throw new CommandException("ERR BITFIELD_RO only supports the GET subcommand");
        }
        Item item = call.item(1, Type.STRING);
        var value = new StringValue(item);
        boolean grown = value.extend(writtenEnd);
        var buffer = new BitBuffer(value);
        boolean changed = false;
        call.reply().array(operations.size());
        for (Operation operation : operations) {
            changed |= apply(operation, buffer, grown, call.reply());
        }
        buffer.flush();
        if (changed) {
            item.save("setbit");
        } else if (grown) {
            // As in Redis, a write that fails for an overflow still pads the string.
            item.save();
        }
    }

    /**
     * Runs an operation, and returns whether it counts as a change. If the command has extended the
     * string, a write counts even if the field keeps its value.
     */
    private static boolean apply(
            Operation operation, BitBuffer buffer, boolean grown, ReplyBuffer reply) {
        Bitfield field = operation.field();
        long old = field.wrap(buffer.get(field.offset(), field.bits()));
        if (operation.action() == Action.GET) {
            reply.integer(old);
            return false;
        }
        boolean adds = operation.action() == Action.INCRBY;
        long base = adds ? old : 0;
        long result = field.wrap(base + operation.operand());
        if (operation.overflow() != Overflow.WRAP && !field.holdsSum(base, operation.operand())) {
            if (operation.overflow() == Overflow.FAIL) {
                reply.nil();
                return false;
            }
            // Saturate. SET on an unsigned field treats a negative value as a large unsigned
            // number, which gives the maximum.
            result =
                    operation.operand() < 0 && (adds || field.signed()) ? field.min() : field.max();
        }
        if (result != old) {
            buffer.set(field.offset(), field.bits(), result);
        }
        reply.integer(adds ? result : old);
        return grown || result != old;
    }

    private static List<Operation> parse(Call call) {
        var operations = new ArrayList<Operation>();
        Overflow overflow = Overflow.WRAP;
        for (int i = 2; i < call.count(); ) {
            String word = call.keyword(i);
            if (word.equals("OVERFLOW")) {
                overflow = overflow(call.keyword(i + 1));
                i += 2;
                continue;
            }
            Action action = action(word);
            int next = i + (action == Action.GET ? 3 : 4);
            if (next > call.count()) {
                throw CommandException.syntax();
            }
            Bitfield field = Bitfield.parse(call.argument(i + 1), call.argument(i + 2));
            long operand = action == Action.GET ? 0 : call.integer(i + 3);
            call.reserve(OPERATION_BYTES);
            operations.add(new Operation(action, field, operand, overflow));
            i = next;
        }
        return operations;
    }

    private static Action action(String word) {
        return switch (word) {
            case "GET", "SET", "INCRBY" -> Action.valueOf(word);
            default -> throw CommandException.syntax();
        };
    }

    private static Overflow overflow(String word) {
        return switch (word) {
            case "WRAP", "SAT", "FAIL" -> Overflow.valueOf(word);
            default -> throw new CommandException("ERR Invalid OVERFLOW type specified");
        };
    }
}
