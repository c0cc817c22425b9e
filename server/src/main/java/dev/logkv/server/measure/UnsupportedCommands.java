package dev.logkv.server.measure;

import dev.logkv.server.acl.CommandNames;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.resp.Text;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Records the unknown commands that clients have sent recently, for operators, because client
 * libraries often hide the error. Thread-safe.
 */
public final class UnsupportedCommands {
    /**
     * A name and its last use.
     *
     * @param name the command name, with one byte per character
     */
    public record Entry(String name, long calls, long millis, String address) {}

    private static final System.Logger LOG = System.getLogger(UnsupportedCommands.class.getName());
    private static final int NAMES_MAX = 64;
    private static final int NAME_BYTES_MAX = 48;

    private final SequencedMap<String, Entry> entries = new LinkedHashMap<>();
    private final Set<String> logged = new HashSet<>();

    /** Counts a request for which a table has no command or subcommand. */
    public synchronized void add(CommandTable table, byte[][] request, String address) {
        String name = word(request[0]);
        if (request.length > 1 && table.named(name) != null) {
            name += "|" + word(request[1]);
        }
        Entry earlier = entries.get(name);
        entries.putFirst(
                name,
                new Entry(
                        name,
                        earlier == null ? 1 : earlier.calls() + 1,
                        System.currentTimeMillis(),
                        address));
        if (entries.size() > NAMES_MAX) {
            entries.pollLastEntry();
        }
        // Log only known Redis and Valkey commands. Any other word may be a misplaced password.
        if (logged.size() < NAMES_MAX && CommandNames.isOfAnotherServer(name) && logged.add(name)) {
            LOG.log(
                    Level.WARNING,
                    "a client (" + address + ") sent the unsupported command '" + name + "'");
        }
    }

    /** Logs, once for each command, that it was refused because scripts are disabled. */
    public synchronized void logDisabledScript(String name, String address) {
        if (logged.add(name)) {
            LOG.log(
                    Level.WARNING,
                    "a client ("
                            + address
                            + ") sent '"
                            + name
                            + "', but scripts are disabled by --no-scripts");
        }
    }

    /** Returns the entries, the most recently sent first. */
    public synchronized List<Entry> latest() {
        return List.copyOf(entries.values());
    }

    synchronized void clear() {
        entries.clear();
    }

    /**
     * Truncates a name, and lowercases its ASCII letters. Other bytes may be UTF-8, and are kept.
     */
    private static String word(byte[] sent) {
        byte[] word = Arrays.copyOf(sent, Math.min(sent.length, NAME_BYTES_MAX));
        for (int i = 0; i < word.length; i++) {
            if (word[i] > 0) {
                word[i] = (byte) Character.toLowerCase(word[i]);
            }
        }
        return Text.of(word);
    }
}
