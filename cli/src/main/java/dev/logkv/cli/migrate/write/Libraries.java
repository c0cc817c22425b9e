package dev.logkv.cli.migrate.write;

import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.report.Outage;
import dev.logkv.cli.migrate.report.Refusal;
import dev.logkv.cli.migrate.report.Report.Kind;
import dev.logkv.cli.migrate.report.Subject;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Copies function libraries to every master of the target, and verifies them. */
public final class Libraries {
    private static final Pattern NAME = Pattern.compile("(?i)#![^\n]*?name=[\"']?(\\w+)");

    private final Destination target;
    private final boolean replaces;
    private final Set<String> copied = new HashSet<>();
    private final Set<String> reported = new HashSet<>();

    /**
     * Creates a copier of function libraries.
     *
     * @param replaces whether to overwrite another library of the same name in the target
     */
    public Libraries(Destination target, boolean replaces) {
        this.target = target;
        this.replaces = replaces;
    }

    /** Returns the code of the libraries of all masters. */
    public static List<byte[]> of(Deployment side) {
        return list(side).stream().flatMap(Libraries::codes).toList();
    }

    /** Copies the given libraries, and deletes any other library that an earlier call copied. */
    public void copy(List<byte[]> codes) {
        Map<String, byte[]> byName = new TreeMap<>();
        for (byte[] code : codes) {
            byte[] other = byName.putIfAbsent(name(code), code);
            if (other != null && !Arrays.equals(other, code)) {
                report(name(code), "the source has several versions of it");
            }
        }
        for (String name : List.copyOf(copied)) {
            if (!byName.containsKey(name)) {
                attempt(name, () -> delete(name));
            }
        }
        byName.forEach((name, code) -> attempt(name, () -> load(name, code)));
    }

    private void load(String name, byte[] code) {
        if (!replaces
                && !copied.contains(name)
                && of(target.deployment).stream()
                        .anyMatch(
                                other -> name(other).equals(name) && !Arrays.equals(other, code))) {
            throw new Refusal(
                    "the target has a different library with this name; --replace overwrites it");
        }
        target.deployment.callMasters("FUNCTION", "LOAD", "REPLACE", code).forEach(Reply::check);
        copied.add(name);
        target.deployment.refresh();
        if (!list(target.deployment).stream()
                .allMatch(reply -> codes(reply).anyMatch(other -> Arrays.equals(other, code)))) {
            throw new Outage("a master of the target lacks the function library " + name, null);
        }
    }

    private void delete(String name) {
        target.deployment.callMasters("FUNCTION", "DELETE", name);
        if (of(target.deployment).stream().anyMatch(code -> name(code).equals(name))) {
            throw new Refusal("the target refuses to delete it");
        }
        copied.remove(name);
    }

    private void attempt(String name, Runnable change) {
        try {
            target.progress.repeat(change);
        } catch (Refusal e) {
            report(name, e.reason());
        }
    }

    private void report(String name, String reason) {
        if (reported.add(name)) {
            target.report.add(
                    Kind.NOT_COPIED,
                    Subject.SOURCE,
                    "the function library '" + name + "': " + reason);
        }
    }

    private static List<Reply> list(Deployment side) {
        return side.callMasters("FUNCTION", "LIST", "WITHCODE");
    }

    private static Stream<byte[]> codes(Reply list) {
        return list.list().stream().map(library -> library.field("library_code").bytes());
    }

    private static String name(byte[] code) {
        Matcher header = NAME.matcher(new String(code, StandardCharsets.ISO_8859_1));
        return header.lookingAt() ? header.group(1) : "";
    }
}
