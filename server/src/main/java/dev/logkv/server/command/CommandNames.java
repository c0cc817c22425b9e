package dev.logkv.server.command;

import dev.logkv.server.resp.Text;
import org.jspecify.annotations.Nullable;

/**
 * A hash table that finds a command by the bytes of its name, ignoring case, without allocating. It
 * is filled at startup and read-only afterwards.
 */
final class CommandNames {

    /** A power of two, and several times the number of commands, which keeps probes short. */
    private static final int SLOTS = 2048;

    private final byte[][] names = new byte[SLOTS][];
    private final @Nullable Command[] commands = new Command[SLOTS];
    private int nameBytesMax;

    /** Adds a command whose name is in lower case, and is not in the table yet. */
    void add(Command command) {
        byte[] name = Text.bytes(command.name());
        int slot = slotOf(name);
        names[slot] = name;
        commands[slot] = command;
        nameBytesMax = Math.max(nameBytesMax, name.length);
    }

    @Nullable Command find(byte[] name) {
        return name.length > nameBytesMax ? null : commands[slotOf(name)];
    }

    /** Returns the slot that holds a name or, if absent, the free slot where it belongs. */
    private int slotOf(byte[] name) {
        int hash = 0;
        for (byte character : name) {
            hash = 31 * hash + lowerCase(character);
        }
        int slot = hash & (SLOTS - 1);
        while (commands[slot] != null && !matches(names[slot], name)) {
            slot = (slot + 1) & (SLOTS - 1);
        }
        return slot;
    }

    private static boolean matches(byte[] known, byte[] name) {
        if (known.length != name.length) {
            return false;
        }
        for (int i = 0; i < name.length; i++) {
            if (known[i] != lowerCase(name[i])) {
                return false;
            }
        }
        return true;
    }

    private static int lowerCase(byte character) {
        return character >= 'A' && character <= 'Z' ? character + ('a' - 'A') : character;
    }
}
