package dev.logkv.lua;

import dev.logkv.lua.JsonSettings.Setting;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Implements the Lua library {@code cjson}, which encodes and decodes JSON. */
final class JsonLibrary {
    private static final List<String> OFF_ON = List.of("off", "on");
    private static final List<String> OFF_ON_NULL = List.of("off", "on", "null");
    private static final int PRECISION_MAX = 14;

    /**
     * A parameter of a configuration function such as {@code encode_max_depth}. It controls one
     * setting, which a nil argument leaves unchanged.
     */
    private interface Parameter {
        /** Applies the argument, and pushes the setting's value. */
        void apply(Stack lua, int argument, JsonSettings settings);
    }

    private final Machine machine;
    private final Map<String, Integer> functions = new LinkedHashMap<>();
    private final JsonSettings global;
    private final int globalReference;

    JsonLibrary(Machine machine) {
        this.machine = machine;
        global = JsonSettings.push(machine.main());
        globalReference = machine.retain();
        add("encode", JsonLibrary::encode);
        add("decode", JsonLibrary::decode);
        add("new", this::newInstance);
        configure(
                "encode_sparse_array",
                choice(Setting.CONVERT_SPARSE, OFF_ON),
                integer(Setting.SPARSE_RATIO, 0, Integer.MAX_VALUE),
                integer(Setting.SPARSE_SAFE, 0, Integer.MAX_VALUE));
        configure("encode_max_depth", integer(Setting.ENCODE_DEPTH, 1, Integer.MAX_VALUE));
        configure("decode_max_depth", integer(Setting.DECODE_DEPTH, 1, Integer.MAX_VALUE));
        configure("encode_number_precision", integer(Setting.PRECISION, 1, PRECISION_MAX));
        configure("encode_keep_buffer", choice(Setting.KEEP_BUFFER, OFF_ON));
        configure("encode_invalid_numbers", choice(Setting.ENCODE_INVALID, OFF_ON_NULL));
        configure("decode_invalid_numbers", choice(Setting.DECODE_INVALID, OFF_ON));
    }

    /** Fills the table on top of the main stack. */
    void define() {
        Stack lua = machine.main();
        lua.getElement(Api.REGISTRY, globalReference);
        lua.insert(-2);
        fill(lua);
        lua.remove(-2);
    }

    void reset() {
        global.reset();
    }

    private int newInstance(Stack lua) {
        JsonSettings.push(lua);
        lua.pushTable(0, 0);
        fill(lua);
        return 1;
    }

    /**
     * Adds the cjson functions to the table on top of the stack. They use the {@link JsonSettings}
     * in the stack slot below the table.
     */
    private void fill(Stack lua) {
        functions.forEach((name, number) -> {
            lua.pushCopy(-2);
            machine.pushFunction(lua, number, 1);
            lua.setField(name);
        });
        lua.pushNull();
        lua.setField("null");
        lua.push("cjson");
        lua.setField("_NAME");
        lua.push("2.1.0");
        lua.setField("_VERSION");
    }

    private static int encode(Stack lua) {
        lua.require(lua.size() == 1, 1, "expected 1 argument");
        Output out = lua.guard().newOutput();
        new JsonEncoder(lua, JsonSettings.of(lua), out).value(0);
        lua.push(out.segment());
        return 1;
    }

    private static int decode(Stack lua) {
        lua.require(lua.size() == 1, 1, "expected 1 argument");
        new JsonDecoder(lua, JsonSettings.of(lua), lua.stringArgument(1)).document();
        return 1;
    }

    private void add(String name, Machine.Function function) {
        functions.put(name, machine.register(function));
    }

    private void configure(String name, Parameter... parameters) {
        int count = parameters.length;
        add(
                name,
                lua -> {
                    lua.require(lua.size() <= count, count + 1, "found too many arguments");
                    lua.resize(count);
                    for (int i = 0; i < count; i++) {
                        parameters[i].apply(lua, i + 1, JsonSettings.of(lua));
                    }
                    return count;
                });
    }

    private static Parameter integer(Setting setting, int min, int max) {
        return (lua, argument, settings) -> {
            if (!lua.isAbsent(argument)) {
                int value = (int) lua.integerArgument(argument);
                lua.require(
                        value >= min && value <= max,
                        1,
                        "expected integer between " + min + " and " + max);
                settings.set(setting, value);
            }
            lua.push(settings.get(setting));
        };
    }

    /**
     * Returns a parameter that accepts one of the given strings. The booleans false and true stand
     * for the first and the second string.
     */
    private static Parameter choice(Setting setting, List<String> choices) {
        return (lua, argument, settings) -> {
            if (lua.type(argument) == Type.BOOLEAN) {
                settings.set(setting, lua.toBoolean(argument) ? 1 : 0);
            } else if (!lua.isAbsent(argument)) {
                settings.set(setting, lua.choiceArgument(argument, choices));
            }
            int value = settings.get(setting);
            if (value < OFF_ON.size()) {
                lua.push(value == 1);
            } else {
                lua.push(choices.get(value));
            }
        };
    }
}
