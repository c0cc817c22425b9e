package dev.logkv.build;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.FieldRefEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.reflect.AccessFlag;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds what would fail to link on Java 21. The libraries are compiled without {@code --release},
 * so javac accepts every member of the JDK that builds them. It needs Java 25 itself.
 */
public final class Java21Linkage {

    /** The directories of the JDK's classes, one for each module. */
    private final List<Path> modules;

    private final Map<String, Optional<ClassModel>> models = new HashMap<>();
    private final String suffix;

    private Java21Linkage(List<Path> modules, String suffix) {
        this.modules = modules;
        this.suffix = suffix;
    }

    /**
     * Checks jars against the classes of a real JDK 21.
     *
     * @param args its home, and the jars, which must be on the class path with their dependencies
     */
    public static void main(String[] args) throws IOException {
        try (FileSystem jdk =
                FileSystems.newFileSystem(URI.create("jrt:/"), Map.of("java.home", args[0]))) {
            var linkage = new Java21Linkage(list(jdk.getPath("/modules")), ".class");
            for (String name : List.of(args).subList(1, args.length)) {
                try (FileSystem jar = FileSystems.newFileSystem(Path.of(name))) {
                    linkage.problems(jar.getPath("/")).forEach(System.out::println);
                }
            }
        }
        System.out.println("checked " + (args.length - 1) + " jars");
    }

    /**
     * Checks the directory that a class was loaded from, against the API of 21 that javac keeps for
     * its option {@code --release}.
     */
    public static SortedSet<String> problemsBeside(Class<?> type)
            throws IOException, URISyntaxException {
        Path classes = Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
        Path signatures = Path.of(System.getProperty("java.home"), "lib", "ct.sym");
        try (FileSystem jdk = FileSystems.newFileSystem(signatures)) {
            List<Path> modules = new ArrayList<>();
            for (Path releases : list(jdk.getPath("/"))) {
                if (releases.toString().contains("L")) { // 21 in base 36
                    modules.addAll(list(releases));
                }
            }
            return new Java21Linkage(modules, ".sig").problems(classes);
        }
    }

    private SortedSet<String> problems(Path classes) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(classes)) {
            files = all.filter(file -> file.toString().endsWith(".class")).toList();
        }
        SortedSet<String> problems = new TreeSet<>();
        if (files.isEmpty()) {
            problems.add(classes + " has no classes");
        }
        for (Path file : files) {
            ClassModel model = ClassFile.of().parse(file);
            String user = model.thisClass().asInternalName();
            if (model.majorVersion() > ClassFile.JAVA_21_VERSION || model.minorVersion() != 0) {
                problems.add(user + " is compiled for another Java");
            }
            for (PoolEntry entry : model.constantPool()) {
                if (entry instanceof ClassEntry type && !exists(type)) {
                    problems.add(user + " uses " + type.asInternalName());
                } else if (entry instanceof MemberRefEntry member && !has(member.owner(), member)) {
                    problems.add(
                            "%s uses %s.%s%s"
                                    .formatted(
                                            user,
                                            member.owner().asInternalName(),
                                            member.name(),
                                            member.type()));
                }
            }
        }
        return problems;
    }

    private boolean exists(ClassEntry type) {
        return type.asSymbol().isArray() || model(type).isPresent();
    }

    /** Returns whether a type declares or inherits a member. */
    private boolean has(ClassEntry owner, MemberRefEntry member) {
        if (owner.asSymbol().isArray()) {
            return true;
        }
        return model(owner).stream()
                .anyMatch(
                        model ->
                                declares(model, member)
                                        || (!member.name().equalsString("<init>")
                                                && inherits(model, member)));
    }

    private boolean inherits(ClassModel model, MemberRefEntry member) {
        return Stream.concat(model.superclass().stream(), model.interfaces().stream())
                .anyMatch(parent -> has(parent, member));
    }

    private static boolean declares(ClassModel model, MemberRefEntry member) {
        String name = member.name().stringValue();
        String type = member.type().stringValue();
        if (member instanceof FieldRefEntry) {
            return model.fields().stream().anyMatch(field -> field.fieldName().equalsString(name));
        }
        boolean isOfJdk = isOfJdk(model.thisClass().asInternalName());
        // The methods of MethodHandle and VarHandle that take any arguments are native varargs.
        return model.methods().stream()
                .filter(method -> method.methodName().equalsString(name))
                .filter(
                        method ->
                                !isOfJdk
                                        || method.flags().has(AccessFlag.PUBLIC)
                                        || method.flags().has(AccessFlag.PROTECTED))
                .anyMatch(
                        method ->
                                method.methodType().equalsString(type)
                                        || (method.flags().has(AccessFlag.NATIVE)
                                                && method.flags().has(AccessFlag.VARARGS)));
    }

    private Optional<ClassModel> model(ClassEntry type) {
        return models.computeIfAbsent(
                type.asInternalName(), name -> bytes(name).map(ClassFile.of()::parse));
    }

    private Optional<byte[]> bytes(String name) {
        try {
            if (isOfJdk(name)) {
                for (Path module : modules) {
                    if (Files.exists(module.resolve(name + suffix))) {
                        return Optional.of(Files.readAllBytes(module.resolve(name + suffix)));
                    }
                }
                return Optional.empty();
            }
            try (InputStream in = ClassLoader.getSystemResourceAsStream(name + ".class")) {
                return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isOfJdk(String name) {
        return name.matches("(java|javax(?!/cache/)|jdk|com/sun)/.*");
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }
}
