package dev.logkv.benchmarks.suite;

import dev.logkv.benchmarks.engine.EngineKind;
import dev.logkv.benchmarks.engine.Setting;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;

/** A report's section on the engines: versions, JVM flags, and settings with their reasons. */
public final class EngineTables {

    private EngineTables() {}

    /** Adds the section. A setting that several engines share is listed once. */
    public static void addTo(Markdown page, List<EngineKind> engines) {
        var jars = new Jars(System.getProperty("java.class.path"));
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("engine", "name", "jar", "KiB", "KiB with dependencies", "JVM flags"));
        var users = new LinkedHashMap<Setting, List<String>>();
        for (EngineKind kind : engines) {
            rows.add(
                    List.of(
                            kind.title(),
                            kind.name(),
                            jars.own(kind),
                            String.format(Locale.ROOT, "%,d", jars.ownBytes(kind) >> 10),
                            String.format(Locale.ROOT, "%,d", jars.allBytes(kind) >> 10),
                            kind.jvmFlags().isEmpty()
                                    ? "none"
                                    : "`" + String.join(" ", kind.jvmFlags()) + "`"));
            for (Setting setting : kind.settings()) {
                users.computeIfAbsent(setting, _ -> new ArrayList<>()).add(kind.name());
            }
        }
        var settings = new ArrayList<List<String>>();
        settings.add(List.of("engines", "setting", "reason"));
        users.forEach(
                (setting, names) ->
                        settings.add(
                                List.of(
                                        String.join(", ", names),
                                        setting.name(),
                                        setting.reason())));
        page.section("Engines");
        page.table(rows);
        page.table(settings);
    }
}
