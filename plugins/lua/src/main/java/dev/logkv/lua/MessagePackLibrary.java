package dev.logkv.lua;

import java.lang.foreign.MemorySegment;

/** Implements the Lua library {@code cmsgpack}, which encodes and decodes MessagePack. */
final class MessagePackLibrary {
    private MessagePackLibrary() {}

    static void define(Machine machine) {
        machine.define("pack", MessagePackLibrary::pack);
        machine.define("unpack", lua -> unpack(lua, 0, 0));
        machine.define("unpack_one", lua -> unpack(lua, 1, lua.integerArgument(2, 0)));
        machine.define(
                "unpack_limit",
                lua -> unpack(lua, lua.integerArgument(2), lua.integerArgument(3, 0)));
        Stack lua = machine.main();
        lua.push("cmsgpack");
        lua.setField("_NAME");
        lua.push("lua-cmsgpack 0.4.0");
        lua.setField("_VERSION");
    }

    private static int pack(Stack lua) {
        int count = lua.size();
        lua.require(count > 0, 0, "MessagePack pack needs input.");
        lua.require(
                lua.reserve(MessagePackEncoder.SLOTS),
                0,
                "Too many arguments for MessagePack pack.");
        Output out = lua.guard().newOutput();
        MessagePackEncoder encoder = new MessagePackEncoder(lua, out);
        for (int i = 1; i <= count; i++) {
            lua.pushCopy(i);
            encoder.value(0);
        }
        lua.push(out.segment());
        return 1;
    }

    /**
     * Decodes and pushes up to {@code limit} values. They are preceded by the offset of the next
     * value, which is -1 at the end of the input. If limit and offset are 0, pushes all values and
     * no offset.
     */
    private static int unpack(Stack lua, long limit, long offset) {
        MemorySegment input = lua.stringArgument(1);
        long length = input.byteSize();
        if (offset < 0 || limit < 0) {
            // The message shows the input length in place of the limit, to match Redis's message.
            throw new LuaError(
                    "Invalid request to unpack with offset of "
                            + offset
                            + " and limit of "
                            + length
                            + ".");
        } else if (offset > length) {
            throw new LuaError(
                    "Start offset " + offset + " greater than input length " + length + ".");
        }
        lua.resize(1);
        boolean takesAll = limit == 0 && offset == 0;
        MessagePackDecoder decoder = new MessagePackDecoder(lua, input, offset);
        for (int count = 0; decoder.position() < length && (takesAll || count < limit); count++) {
            decoder.value(0);
        }
        if (!takesAll) {
            lua.push(decoder.position() == length ? -1 : (double) decoder.position());
            lua.insert(2);
        }
        return lua.size() - 1;
    }
}
