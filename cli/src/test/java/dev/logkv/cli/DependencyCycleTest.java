package dev.logkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks the compiled classes of the command line for dependency cycles. A nested class counts as
 * its top-level class.
 */
class DependencyCycleTest {

    /** The internal name of a top-level class, also inside a descriptor or generic signature. */
    private static final Pattern CLASS_NAME = Pattern.compile("dev/logkv/cli/[\\w/]+");

    @Test
    void topLevelClasses_haveNoCycle() throws Exception {
        Map<String, Set<String>> uses = dependencies(name -> name);

        assertThat(uses.get("dev/logkv/cli/Main")).contains("dev/logkv/cli/Commands");
        assertThat(cycle(uses)).isEmpty();
    }

    @Test
    void packages_haveNoCycle() throws Exception {
        Map<String, Set<String>> uses =
                dependencies(name -> name.substring(0, name.lastIndexOf('/')));

        assertThat(uses.get("dev/logkv/cli/data")).contains("dev/logkv/cli/command");
        assertThat(cycle(uses)).isEmpty();
    }

    @Test
    void cycle_isReportedAsAPath() {
        var uses = new TreeMap<>(Map.of("a", Set.of("b"), "b", Set.of("c"), "c", Set.of("b")));

        assertThat(cycle(uses)).containsExactly("b", "c", "b");
    }

    /**
     * Reads the dependency graph from the constant pools; {@code node} maps a class to its node.
     */
    private static Map<String, Set<String>> dependencies(UnaryOperator<String> node)
            throws IOException, URISyntaxException {
        Path classes =
                Path.of(Main.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        Map<String, Set<String>> uses = new TreeMap<>();
        try (Stream<Path> files = Files.walk(classes.resolve("dev/logkv/cli"))) {
            for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
                var model = ClassFile.of().parse(file);
                String user = node.apply(model.thisClass().asInternalName().split("\\$")[0]);
                Set<String> used = uses.computeIfAbsent(user, _ -> new TreeSet<>());
                for (PoolEntry entry : model.constantPool()) {
                    if (entry instanceof Utf8Entry text) {
                        CLASS_NAME
                                .matcher(text)
                                .results()
                                .forEach(name -> used.add(node.apply(name.group())));
                    }
                }
                used.remove(user);
            }
        }
        return uses;
    }

    /** Returns a path that ends where it begins, or an empty list if the graph has none. */
    private static List<String> cycle(Map<String, Set<String>> uses) {
        return cycle(uses, uses.keySet(), new ArrayList<>(), new HashSet<>());
    }

    private static List<String> cycle(
            Map<String, Set<String>> uses,
            Set<String> next,
            List<String> path,
            Set<String> visited) {
        for (String node : next) {
            int start = path.indexOf(node);
            path.addLast(node);
            if (start >= 0) {
                return path.subList(start, path.size());
            }
            if (visited.add(node)) {
                List<String> found = cycle(uses, uses.getOrDefault(node, Set.of()), path, visited);
                if (!found.isEmpty()) {
                    return found;
                }
            }
            path.removeLast();
        }
        return List.of();
    }
}
