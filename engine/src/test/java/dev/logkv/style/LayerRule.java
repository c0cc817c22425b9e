package dev.logkv.style;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Enforces the layering of the engine's top-level packages: one may use only those of earlier
 * layers, and its own subpackages.
 *
 * <p>Every qualified name in the code counts, whether in an import or not. Comments and literals do
 * not.
 */
final class LayerRule {

    private static final String API = "dev.logkv";
    private static final String ENGINE = "dev.logkv.engine";
    private static final String FILES = ENGINE + ".base.fs";

    /** Earlier layers first. The public API is a layer of its own and uses none of the engine. */
    private static final List<Set<String>> LAYERS =
            List.of(
                    Set.of(API),
                    Set.of("serving"),
                    Set.of("base"),
                    Set.of("typed", "log", "memtable", "table"),
                    Set.of("tree"),
                    Set.of("store"),
                    Set.of("backup"),
                    Set.of("tool"));

    /** The only allowed dependencies on later layers, from a type to a type or a package. */
    private static final Map<String, Set<String>> EXCEPTIONS =
            // The API's static methods must refer to the classes that open, verify and repair a
            // store, and to the codecs and resources that they return. Backups are made without an
            // open store.
            Map.of(
                    "dev.logkv.LogKV",
                    Set.of(
                            "dev.logkv.engine.store.StoreOpener",
                            "dev.logkv.engine.store.admin.StoreAdmin",
                            "dev.logkv.engine.base.fs.SystemFiles"),
                    "dev.logkv.Backup",
                    Set.of("dev.logkv.engine.backup"),
                    "dev.logkv.Codec",
                    Set.of("dev.logkv.engine.typed.codec"),
                    "dev.logkv.KeyCodec",
                    Set.of("dev.logkv.engine.typed.codec"),
                    "dev.logkv.Migration",
                    Set.of("dev.logkv.engine.typed.bucket.MigrationStep"),
                    "dev.logkv.Resources",
                    Set.of("dev.logkv.engine.store.StoreResources"));

    /**
     * The packages that may use {@code java.nio.file.Path}. Only {@link #FILES} may use the rest of
     * {@code java.nio.file}.
     */
    private static final Pattern PATH_USERS =
            Pattern.compile(
                    "dev\\.logkv(\\.engine\\.(store(\\.admin|\\.checkpoint)?|backup.*|tool))?");

    private static final Pattern OWN_NAMES = qualified("dev\\s*\\.\\s*logkv");
    private static final Pattern FILE_NAMES = qualified("java\\s*\\.\\s*nio\\s*\\.\\s*file");
    private static final Pattern MODULE_IMPORT = Pattern.compile("\\bimport\\s+module\\b");
    private static final Pattern PACKAGE_LINE = Pattern.compile("\\bpackage\\s+[\\w.]+\\s*;");

    private LayerRule() {}

    /** Returns a message for each violation in a file. */
    static List<String> violations(JavaSource source) {
        if (source.packageName().isEmpty()) {
            return List.of(); // a module declaration names all packages
        }
        String user = noun(source.packageName());
        if (layerOf(user) < 0) {
            return List.of(
                    "%s: package %s is in no layer; give it one in LayerRule"
                            .formatted(source.path(), source.packageName()));
        }
        var violations = new ArrayList<String>();
        String code = withoutPackageLine(source.code());
        Matcher module = MODULE_IMPORT.matcher(code);
        while (module.find()) {
            violations.add(at(source, module) + "a module import hides which layers are used");
        }
        Matcher own = OWN_NAMES.matcher(code);
        while (own.find()) {
            String name = own.group().replaceAll("\\s", "");
            String used = noun(packageOf(name));
            if (!mayUse(user, used) && !isException(source.typeName(), name)) {
                violations.add(at(source, own) + user + " may not use " + used + ": " + name);
            }
        }
        Matcher file = FILE_NAMES.matcher(code);
        while (file.find()) {
            String name = file.group().replaceAll("\\s", "");
            if (!mayUseFileName(source.packageName(), name)) {
                violations.add(at(source, file) + user + " may not use files: " + name);
            }
        }
        return violations;
    }

    private static boolean mayUse(String user, String used) {
        int layer = layerOf(used);
        return user.equals(used) || (layer >= 0 && layer < layerOf(user));
    }

    private static boolean isException(String type, String name) {
        return EXCEPTIONS.getOrDefault(type, Set.of()).stream()
                .anyMatch(allowed -> name.equals(allowed) || name.startsWith(allowed + "."));
    }

    private static boolean mayUseFileName(String user, String name) {
        boolean isPath =
                name.equals("java.nio.file.Path") || name.startsWith("java.nio.file.Path.");
        // The facade explains file errors for the command line; it accesses no file itself.
        boolean isFailure =
                noun(user).equals("tool") && name.equals("java.nio.file.FileSystemException");
        return user.equals(FILES) || isFailure || (isPath && PATH_USERS.matcher(user).matches());
    }

    private static int layerOf(String noun) {
        for (int layer = 0; layer < LAYERS.size(); layer++) {
            if (LAYERS.get(layer).contains(noun)) {
                return layer;
            }
        }
        return -1;
    }

    /** Returns the name under which a package or its parent appears in the layers. */
    private static String noun(String packageName) {
        if (!packageName.startsWith(ENGINE + ".")) {
            return packageName;
        }
        return packageName.substring(ENGINE.length() + 1).split("\\.", 2)[0];
    }

    /** The part of a qualified name before its first type, which starts with a capital. */
    private static String packageOf(String name) {
        var parts = new ArrayList<String>();
        for (String part : name.split("\\.")) {
            if (Character.isUpperCase(part.charAt(0))) {
                break;
            }
            parts.add(part);
        }
        return String.join(".", parts);
    }

    private static String withoutPackageLine(String code) {
        Matcher line = PACKAGE_LINE.matcher(code);
        return line.find()
                ? code.substring(0, line.start())
                        + " ".repeat(line.end() - line.start())
                        + code.substring(line.end())
                : code;
    }

    private static Pattern qualified(String start) {
        return Pattern.compile("(?<![\\w.])" + start + "(?:\\s*\\.\\s*\\w+)*\\b");
    }

    private static String at(JavaSource source, Matcher matcher) {
        return source.path() + ":" + source.lineOf(matcher.start()) + ": ";
    }
}
