package dev.logkv.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.conformance.Resources;
import dev.logkv.testkit.RespClient;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;

/** Scripts whose replies must be the same on LogKV and on {@code redis-server}. */
final class Examples {
    /** The libraries that {@code generators.lua} covers. */
    static final List<String> LIBRARIES = List.of("cjson", "cmsgpack", "struct", "bit", "patterns");

    private static final String GENERATORS = Resources.text(Examples.class, "generators.lua");

    private Examples() {}

    /** Runs the scripts of {@code replies.txt} in both protocols, and checks the replies. */
    static void verifyReplies(InetSocketAddress server) {
        var replies = new LinkedHashMap<String, List<String>>();
        for (String line : Resources.lines(Examples.class, "replies.txt")) {
            if (line.startsWith(" ")) {
                replies.lastEntry().getValue().add(line.strip());
            } else {
                replies.put(line, new ArrayList<>());
            }
        }
        var differences = new ArrayList<String>();
        try (var client = new RespClient(server)) {
            for (int protocol = 2; protocol <= 3; protocol++) {
                client.call("HELLO", protocol);
                for (var entry : replies.entrySet()) {
                    String script = entry.getKey();
                    client.call("DEL", "key");
                    String reply =
                            client.call("EVAL", script, 1, "key", "argument")
                                    .replace(sha1(script), "SHA");
                    if (!reply.strip()
                            .equals(
                                    protocol == 2
                                            ? entry.getValue().getFirst()
                                            : entry.getValue().getLast())) {
                        differences.add(script + " in RESP" + protocol + ": " + reply + "\n");
                    }
                }
            }
        }
        assertThat(differences).isEmpty();
    }

    /** Returns a library's results for random inputs. */
    static List<String> generate(RespClient client, String library, int seed, int count) {
        return client.list("EVAL", GENERATORS, 0, library, seed, count);
    }

    static String sha1(String text) {
        try {
            return HexFormat.of()
                    .formatHex(
                            MessageDigest.getInstance("SHA-1").digest(text.getBytes(ISO_8859_1)));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
