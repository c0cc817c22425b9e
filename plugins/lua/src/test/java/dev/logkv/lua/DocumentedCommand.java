package dev.logkv.lua;

import dev.logkv.testkit.RespClient;
import dev.logkv.testkit.RespClient.Aggregate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A command or subcommand as {@code COMMAND DOCS} describes it.
 *
 * @param name in upper case, with a space before a subcommand
 */
record DocumentedCommand(String name, String group, Argument arguments) {

    /** Returns all commands and subcommands of a server, by name. */
    static Map<String, DocumentedCommand> readAll(RespClient client) {
        var commands = new TreeMap<String, DocumentedCommand>();
        collect(client.send("COMMAND", "DOCS").readTree(), commands);
        return commands;
    }

    /** Returns a request with an option and the mandatory arguments. Keys are k, and values 1. */
    String requestWith(String option) {
        var words = new ArrayList<>(List.of(name));
        arguments.expand(option, words);
        return String.join(" ", words);
    }

    /** A node of a command's syntax. The token is its keyword, or empty. */
    record Argument(String type, String token, boolean optional, List<Argument> parts) {

        /** Returns the keywords of this argument and its parts. */
        Set<String> options() {
            var options = new TreeSet<String>();
            if (!token.isEmpty()) {
                options.add(token);
            }
            parts.forEach(part -> options.addAll(part.options()));
            return options;
        }

        private static Argument of(Map<String, Object> fields) {
            return new Argument(
                    fields.getOrDefault("type", "block").toString(),
                    fields.getOrDefault("token", "").toString().toUpperCase(Locale.ROOT),
                    elements(fields.get("flags")).contains("+optional"),
                    elements(fields.get("arguments")).stream()
                            .map(part -> of(fields(part)))
                            .toList());
        }

        private void expand(String option, List<String> words) {
            if (optional && !options().contains(option)) {
                return;
            }
            if (!token.isEmpty()) {
                words.add(token);
            }
            switch (type) {
                case "pure-token" -> {}
                case "block" -> parts.forEach(part -> part.expand(option, words));
                case "oneof" ->
                        parts.stream()
                                .filter(part -> part.options().contains(option))
                                .findFirst()
                                .orElse(parts.getFirst())
                                .expand(option, words);
                case "key" -> words.add("k");
                default -> words.add("1");
            }
        }
    }

    private static void collect(Object docs, Map<String, DocumentedCommand> commands) {
        for (Map.Entry<String, Object> entry : fields(docs).entrySet()) {
            String name = entry.getKey().toUpperCase(Locale.ROOT).replace('|', ' ');
            Map<String, Object> fields = fields(entry.getValue());
            commands.put(
                    name,
                    new DocumentedCommand(
                            name, fields.get("group").toString(), Argument.of(fields)));
            collect(fields.get("subcommands"), commands);
        }
    }

    private static Map<String, Object> fields(Object reply) {
        List<Object> elements = elements(reply);
        var fields = new HashMap<String, Object>();
        for (int i = 0; i < elements.size(); i += 2) {
            fields.put(elements.get(i).toString(), elements.get(i + 1));
        }
        return fields;
    }

    private static List<Object> elements(Object reply) {
        return reply == null ? List.of() : ((Aggregate) reply).elements();
    }
}
