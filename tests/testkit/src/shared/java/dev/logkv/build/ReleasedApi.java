package dev.logkv.build;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Compares the public API with the signatures of a release. Each line of a signature file is a type
 * and one fact about it that a program may rely on.
 */
public final class ReleasedApi {

    /** Marks a method that implementers must provide. It may be dropped, but never added. */
    private static final String REQUIRES = " requires ";

    private ReleasedApi() {}

    /**
     * Prints the signatures of a release.
     *
     * @param args its jar, which must also be on the class path, and the name of a package
     */
    public static void main(String[] args) throws IOException, ReflectiveOperationException {
        try (FileSystem jar = FileSystems.newFileSystem(Path.of(args[0]));
                Stream<Path> files = Files.list(jar.getPath(args[1].replace('.', '/')))) {
            for (String file : files.map(Path::toString).sorted().toList()) {
                if (file.endsWith(".class")) {
                    signatures(file.replace(".class", "").replace('/', '.'))
                            .forEach(System.out::println);
                }
            }
        }
    }

    /** Returns the incompatible changes of the module under test since each of its releases. */
    public static List<String> breaksSinceReleases()
            throws IOException, ReflectiveOperationException {
        List<String> all = new ArrayList<>();
        for (String file : Releases.allGoldenFiles("api")) {
            breaks(Files.readAllLines(GoldenArchive.DIRECTORY.resolve(file)))
                    .forEach(change -> all.add(file + ": " + change));
        }
        return all;
    }

    /** Returns the incompatible changes from the given signatures to the classes of this build. */
    public static List<String> breaks(List<String> released) throws ReflectiveOperationException {
        SortedSet<String> current = new TreeSet<>();
        for (String type : released.stream().map(line -> line.split(" ")[0]).distinct().toList()) {
            current.addAll(signatures(type));
        }
        return Stream.concat(
                        released.stream()
                                .filter(line -> !line.contains(REQUIRES) && !current.contains(line))
                                .map(line -> "removed or changed: " + line),
                        current.stream()
                                .filter(line -> line.contains(REQUIRES) && !released.contains(line))
                                .map(line -> "added without a default: " + line))
                .toList();
    }

    private static List<String> signatures(String name) throws ReflectiveOperationException {
        Class<?> type = Class.forName(name);
        if (!Modifier.isPublic(type.getModifiers())) {
            return List.of();
        }
        SortedSet<String> facts = new TreeSet<>();
        String declaration = type.toGenericString().replace(" " + name, "");
        if (type.isSealed() && !declaration.contains("sealed ")) { // Java 21 omits the word
            declaration = declaration.replaceFirst("class|interface", "sealed $0");
        }
        facts.add(" is " + declaration);
        if (type.getSuperclass() != null) {
            facts.add(" extends " + type.getGenericSuperclass().getTypeName());
        }
        for (Type implemented : type.getGenericInterfaces()) {
            facts.add(" implements " + implemented.getTypeName());
        }
        for (Constructor<?> constructor : type.getConstructors()) {
            facts.add(" has " + constructor.toGenericString().replace(name + "(", "new("));
        }
        for (Field field : type.getFields()) {
            boolean isConstant =
                    Modifier.isStatic(field.getModifiers())
                            && (field.getType().isPrimitive() || field.getType() == String.class);
            facts.add(
                    " has "
                            + field.toGenericString().replace(name + ".", "")
                            + (isConstant ? " = " + field.get(null) : ""));
        }
        for (Method method : type.getMethods()) {
            String owner = method.getDeclaringClass().getName();
            String signature =
                    method.toGenericString()
                            .replace(owner + ".", "")
                            .replaceAll("\\b(abstract|default|final|synchronized) ", "");
            if (owner.startsWith("dev.logkv.")
                    && !signature.matches(".* (equals|hashCode|toString)\\(.*")) {
                facts.add(" has " + signature);
            }
            if (Modifier.isAbstract(method.getModifiers()) && !type.isSealed()) {
                facts.add(REQUIRES + signature);
            }
        }
        return facts.stream().map(fact -> name + fact.replace("public ", "")).toList();
    }
}
