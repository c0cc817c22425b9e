package dev.logkv.server.type.json;

import static dev.logkv.server.command.Permission.READ;
import static dev.logkv.server.command.Permission.READ_WRITE;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Row;
import dev.logkv.server.command.Rows;
import dev.logkv.server.resp.CommandException;
import java.util.function.Consumer;

/** Declares the commands on documents. */
public final class JsonCommands {
    private static final String OPTIONAL_PATH = "key [path]";
    private static final int UNLIMITED = Integer.MAX_VALUE;

    private JsonCommands() {}

    public static void declare(CommandTable table) {
        Rows group = table.group(Group.JSON);
        String formats = "[INDENT text] [NEWLINE text] [SPACE text] [NOESCAPE]";
        read(
                group.read("json.get", -2, "key " + formats + " [path [path ...]]"),
                UNLIMITED,
                GetCommands::get);
        group.read("json.mget", -3, "key [key ...] path")
                .keys(KeyPositions.ALL_BUT_LAST, READ)
                .ordinary()
                .runs(GetCommands::mget);
        write(
                group.grow("json.set", -4, "key path json [NX | XX]"),
                UNLIMITED,
                DocumentWrites::set);
        group.grow("json.mset", -4, "key path json [key path json ...]")
                .keys(KeyPositions.range(1, -1, 3), READ_WRITE)
                .ordinary()
                .runs(DocumentWrites::mset);
        write(group.grow("json.merge", 4, "key path json"), 4, DocumentWrites::merge);
        write(group.write("json.del", -2, OPTIONAL_PATH), 3, DocumentWrites::delete);
        write(group.write("json.forget", -2, OPTIONAL_PATH), 3, DocumentWrites::delete);
        write(group.write("json.clear", -2, OPTIONAL_PATH), 3, DocumentWrites::clear);

        read(group.read("json.type", -2, OPTIONAL_PATH), 3, ValueReads::type);
        read(group.read("json.strlen", -2, OPTIONAL_PATH), 3, ValueReads::strlen);
        read(group.read("json.arrlen", -2, OPTIONAL_PATH), 3, ValueReads::arrlen);
        read(group.read("json.objlen", -2, OPTIONAL_PATH), 3, ValueReads::objlen);
        read(group.read("json.objkeys", -2, OPTIONAL_PATH), 3, ValueReads::objkeys);
        read(group.read("json.resp", -2, OPTIONAL_PATH), 3, ValueReads::resp);
        group.read("json.debug|memory", -3, OPTIONAL_PATH)
                .keys(KeyPositions.SECOND, READ)
                .ordinary()
                .runs(limited(4, ValueReads::memory));

        write(group.grow("json.strappend", -3, "key [path] json"), 4, ScalarWrites::strappend);
        write(
                group.grow("json.numincrby", 4, "key path number"),
                4,
                call -> ScalarWrites.compute(call, JsonNumber::plus));
        write(
                group.grow("json.nummultby", 4, "key path number"),
                4,
                call -> ScalarWrites.compute(call, JsonNumber::times));
        write(group.grow("json.toggle", 3, "key path"), 3, ScalarWrites::toggle);

        read(
                group.read("json.arrindex", -4, "key path json [start [stop]]"),
                6,
                ArrayCommands::index);
        write(
                group.grow("json.arrappend", -4, "key path json [json ...]"),
                UNLIMITED,
                ArrayCommands::append);
        write(
                group.grow("json.arrinsert", -5, "key path index json [json ...]"),
                UNLIMITED,
                ArrayCommands::insert);
        write(group.write("json.arrpop", -2, "key [path [index]]"), 4, ArrayCommands::pop);
        write(group.write("json.arrtrim", 5, "key path start stop"), 5, ArrayCommands::trim);
    }

    private static void read(Row.NeedsAccess row, int countMax, Consumer<Call> handler) {
        row.key(READ).ordinary().runs(limited(countMax, handler));
    }

    /** Completes a write. It needs the read permission too, because a path can test the content. */
    private static void write(Row.NeedsAccess row, int countMax, Consumer<Call> handler) {
        row.key(READ_WRITE).ordinary().runs(limited(countMax, handler));
    }

    /**
     * Wraps a handler so that it refuses a request of over {@code countMax} words, counting the
     * command's name. A row's arity states only a minimum or an exact count.
     */
    private static Consumer<Call> limited(int countMax, Consumer<Call> handler) {
        return call -> {
            if (call.count() > countMax) {
                throw CommandException.wrongArity(call.command().name());
            }
            handler.accept(call);
        };
    }
}
