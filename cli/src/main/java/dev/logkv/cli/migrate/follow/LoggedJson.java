package dev.logkv.cli.migrate.follow;

import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.Writes;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.cli.migrate.write.Destination;
import dev.logkv.server.resp.Text;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Replays the JSON commands of an append-only file. The modules of Valkey and of each Redis version
 * differ in what some commands do, and there is no source from which a key could be copied again.
 * So a command is refused unless it is known to have the effect that it had when it was logged.
 */
public final class LoggedJson {
    public static final String PREFIX = "JSON.";

    /**
     * Matches a JSON path whose steps each select one member name or array index. Wildcards, slices
     * and filters can select other values on another server.
     */
    private static final Pattern PLAIN_PATH =
            Pattern.compile(
                    "\\.|(?:\\$|[A-Za-z_]\\w*+)?"
                            + "(?:\\.\\w[\\w-]*+|\\[(?:\\d++|-1|\"[^\"\\\\]*+\"|'[^'\\\\]*+')])*+");

    private static final Pattern SMALL_INTEGER = Pattern.compile("\\[?-?\\d{1,15}]?");

    private final Destination target;
    private final boolean isFromRedis8;

    /**
     * Creates a replayer.
     *
     * @param isFromRedis8 whether the file is known to be from Redis 8 or later, whose commands
     *     LogKV follows
     */
    public LoggedJson(Destination target, boolean isFromRedis8) {
        this.target = target;
        this.isFromRedis8 = isFromRedis8;
    }

    /** Runs a command, or throws a {@link Refusal}, after which the store must be discarded. */
    public void replay(Replicated command) {
        if (command.requestBytes() > target.requestBytesMax) {
            throw Writes.tooLarge(command.requestBytes(), target.requestBytesMax);
        }
        String name = command.name().substring(PREFIX.length());
        List<byte[]> words = command.words();
        byte[] key = words.get(Math.min(1, words.size() - 1));
        boolean hasPath = words.size() > (name.equals("STRAPPEND") ? 3 : 2);
        String path = hasPath ? Text.of(words.get(2)) : ".";
        require(PLAIN_PATH.matcher(path).matches() && isPortable(name, key, path, words));
        Reply reply = target.deployment.call(command.request(key));
        reply.check();
        switch (name) {
            // A write that was logged has succeeded, possibly by creating the path's parents.
            case "SET", "MERGE" -> require(!reply.isNull());
            // Not every server deletes a key together with its last child.
            case "DEL", "FORGET" -> require(isRoot(path) || ask("EXISTS", key) == 1);
            // Valkey calculates in its own way with fractions and large numbers.
            case "NUMINCRBY", "NUMMULTBY" ->
                    require(isFromRedis8 || SMALL_INTEGER.matcher(reply.text()).matches());
            default -> {}
        }
    }

    private boolean isPortable(String name, byte[] key, String path, List<byte[]> words) {
        return switch (name) {
            case "DEL", "FORGET", "ARRAPPEND", "ARRINSERT", "ARRPOP", "STRAPPEND", "TOGGLE" -> true;
            // Valkey removes the expiry time when the root is replaced.
            case "SET" -> isFromRedis8 || !isRoot(path) || ask("PTTL", key) < 0;
            case "MSET" -> isPortableBatch(words);
            case "MERGE", "CLEAR", "ARRTRIM" -> isFromRedis8;
            // Redis may keep an array's numbers in fewer bits than a double has.
            case "NUMINCRBY", "NUMMULTBY" ->
                    isFromRedis8
                            ? !path.matches("(?s).*\\d]")
                            : SMALL_INTEGER.matcher(Text.of(words.getLast())).matches();
            default -> false;
        };
    }

    /**
     * Returns whether each part of a {@code JSON.MSET} is like a {@code JSON.SET} that no other
     * part affects.
     */
    private boolean isPortableBatch(List<byte[]> words) {
        var keys = new HashSet<String>();
        for (int i = 1; i + 2 < words.size(); i += 3) {
            String path = Text.of(words.get(i + 1));
            boolean isFirstOfKey = keys.add(Text.of(words.get(i)));
            if (!PLAIN_PATH.matcher(path).matches()
                    || !(isFirstOfKey || isRoot(path))
                    || !isPortable("SET", words.get(i), path, words)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isRoot(String path) {
        return path.equals("$") || path.equals(".");
    }

    private long ask(String command, byte[] key) {
        return target.deployment.call(Request.of(command, key)).number();
    }

    private static void require(boolean isSameEffect) {
        if (!isSameEffect) {
            throw new Refusal("its effect may differ from that on the server that logged it");
        }
    }
}
