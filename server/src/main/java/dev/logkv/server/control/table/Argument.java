package dev.logkv.server.control.table;

import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * An argument as {@code COMMAND DOCS} describes it, parsed from a command's {@linkplain
 * Command#syntax syntax}. In that notation a word in upper case is a keyword, {@code [a]} is
 * optional, {@code <a | b>} is a choice, and {@code [a b ...]} repeats.
 *
 * @param name the argument's name, or the keyword itself
 * @param parts the alternatives of a choice, or the members of a block
 */
record Argument(String name, Kind kind, boolean optional, boolean multiple, List<Argument> parts) {

    /** The argument's type, which the reply shows in lower case. */
    enum Kind {
        STRING,
        PURE_TOKEN,
        ONEOF,
        BLOCK
    }

    private static final Pattern TOKEN = Pattern.compile("[\\[\\]<>|]|[^\\[\\]<>|\\s]+");
    private static final Set<String> SEQUENCE_ENDS = Set.of("]", ">", "|", "...");

    /**
     * Parses a syntax.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    static List<Argument> parse(String syntax) {
        var tokens = new ArrayDeque<String>();
        TOKEN.matcher(syntax).results().forEach(token -> tokens.add(token.group()));
        List<Argument> arguments = choice(tokens);
        if (!tokens.isEmpty()) {
            throw new IllegalArgumentException("unexpected " + tokens.peek() + " in " + syntax);
        }
        return arguments;
    }

    static void write(ReplyBuffer reply, List<Argument> arguments) {
        reply.array(arguments.size());
        arguments.forEach(argument -> argument.write(reply));
    }

    private void write(ReplyBuffer reply) {
        reply.map(2 + (kind == Kind.STRING ? 0 : 1) + (optional || multiple ? 1 : 0));
        List.of("name", name.toLowerCase(Locale.ROOT), "type", Text.label(kind))
                .forEach(reply::bulk);
        if (kind == Kind.PURE_TOKEN) {
            reply.bulk("token");
            reply.bulk(name);
        }
        if (optional || multiple) {
            reply.bulk("flags");
            reply.set(optional && multiple ? 2 : 1);
            if (optional) {
                reply.status("optional");
            }
            if (multiple) {
                reply.status("multiple");
            }
        }
        if (!parts.isEmpty()) {
            reply.bulk("arguments");
            write(reply, parts);
        }
    }

    private static List<Argument> choice(ArrayDeque<String> tokens) {
        List<Argument> first = sequence(tokens);
        if (!"|".equals(tokens.peek())) {
            return first;
        }
        var alternatives = new ArrayList<>(List.of(block(first)));
        while (accept(tokens, "|")) {
            alternatives.add(block(sequence(tokens)));
        }
        return List.of(group(Kind.ONEOF, alternatives));
    }

    private static List<Argument> sequence(ArrayDeque<String> tokens) {
        var sequence = new ArrayList<Argument>();
        while (!tokens.isEmpty() && !SEQUENCE_ENDS.contains(tokens.peek())) {
            String token = tokens.remove();
            if (token.equals("[") || token.equals("<")) {
                appendBracket(sequence, tokens, token.equals("["));
            } else {
                Kind kind =
                        token.equals(token.toUpperCase(Locale.ROOT))
                                ? Kind.PURE_TOKEN
                                : Kind.STRING;
                sequence.add(new Argument(token, kind, false, false, List.of()));
            }
        }
        return sequence;
    }

    /**
     * Parses a bracketed group, and appends it to the sequence. The form {@code a b [a b ...]} is
     * merged into one required, repeatable argument.
     */
    private static void appendBracket(
            List<Argument> sequence, ArrayDeque<String> tokens, boolean optional) {
        List<Argument> content = choice(tokens);
        boolean repeats = accept(tokens, "...");
        if (!accept(tokens, optional ? "]" : ">")) {
            throw new IllegalArgumentException("a bracket is not closed after " + content);
        }
        List<Argument> preceding =
                sequence.subList(Math.max(0, sequence.size() - content.size()), sequence.size());
        boolean continues = repeats && preceding.equals(content);
        if (continues) {
            preceding.clear();
        }
        Argument inner = block(content);
        sequence.add(
                new Argument(
                        inner.name,
                        inner.kind,
                        optional && !continues,
                        repeats || inner.multiple,
                        inner.parts));
    }

    private static Argument block(List<Argument> members) {
        return members.size() == 1 ? members.getFirst() : group(Kind.BLOCK, members);
    }

    private static Argument group(Kind kind, List<Argument> parts) {
        String name = parts.stream().map(Argument::name).collect(Collectors.joining("_"));
        return new Argument(name, kind, false, false, parts);
    }

    private static boolean accept(ArrayDeque<String> tokens, String expected) {
        boolean present = expected.equals(tokens.peek());
        if (present) {
            tokens.remove();
        }
        return present;
    }
}
