package dev.logkv.server.cost;

import dev.logkv.server.conformance.Resources;
import dev.logkv.testkit.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A line of {@value #FILE}, which describes the syntax.
 *
 * @param setup the templates that run first, and are not counted
 * @param template the request that is counted
 * @param limit the note in parentheses that leaves the request out of some pipelines, or empty
 * @param reply the expected reply; null for any reply that {@linkplain #hasResult has a result}
 */
record Request(List<String> setup, String template, String limit, @Nullable Pattern reply) {
    static final String FILE = "requests.txt";

    private static final Pattern LINE =
            Pattern.compile("(.+?)(?: +\\((own key|alone)\\))?(?: +=> (.+))?");

    /** Returns the requests of each section, in the file's order. */
    static Map<String, List<Request>> bySection() {
        Map<String, List<Request>> sections = new LinkedHashMap<>();
        List<Request> current = new ArrayList<>();
        for (String line : Resources.lines(Request.class, FILE)) {
            if (line.startsWith("[")) {
                current = new ArrayList<>();
                sections.put(line.substring(1, line.length() - 1), current);
            } else {
                current.add(parse(line));
            }
        }
        return sections;
    }

    /** Returns the name in the table of costs. */
    String name() {
        return setup.isEmpty()
                ? template
                : setup.stream()
                        .map(each -> each.split(" ")[0])
                        .collect(Collectors.joining(", ", template + " (after ", ")"));
    }

    boolean runsIn(Family.Pipelined pipeline) {
        return limit.isEmpty() || (limit.equals("own key") && !pipeline.isOneKey());
    }

    boolean accepts(Reply actual) {
        return reply == null ? hasResult(actual) : reply.matcher(actual.toString()).matches();
    }

    private static Request parse(String line) {
        Matcher parts = LINE.matcher(line);
        if (!parts.matches()) {
            throw new IllegalArgumentException(FILE + " has a malformed line: " + line);
        }
        List<String> templates = List.of(parts.group(1).split("; "));
        return new Request(
                templates.subList(0, templates.size() - 1),
                templates.getLast(),
                Objects.requireNonNullElse(parts.group(2), ""),
                parts.group(3) == null ? null : Pattern.compile(parts.group(3)));
    }

    /** Returns false for the replies of a command that has failed, or has found nothing to do. */
    private static boolean hasResult(Reply reply) {
        return switch (reply.type()) {
            case '-', '_' -> false;
            case ':' -> reply.integer() > 0;
            case '*' ->
                    !reply.elements().isEmpty()
                            && reply.elements().stream().allMatch(Request::hasResult);
            default -> !reply.text().isEmpty();
        };
    }
}
