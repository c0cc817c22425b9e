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

    /** Adds the section with only the versions and sizes of the engines' jars. */
    public static void addVersionsTo(Markdown page, List<EngineKind> engines) {
        var jars = new Jars(System.getProperty("java.class.path"));
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("engine", "name", "jar", "KiB", "KiB with dependencies"));
        for (EngineKind kind : engines) {
            rows.add(
                    List.of(
                            kind.title(),
                            kind.name(),
                            jars.own(kind),
                            String.format(Locale.ROOT, "%,d", jars.ownBytes(kind) >> 10),
                            String.format(Locale.ROOT, "%,d", jars.allBytes(kind) >> 10)));
        }
        page.section("Engines");
        page.table(rows);
    }

    /** Adds the complete section. A setting that several engines share is listed once. */
    public static void addTo(Markdown page, List<EngineKind> engines) {
        var users = new LinkedHashMap<Setting, List<String>>();
        for (EngineKind kind : engines) {
            var own = new ArrayList<>(kind.settings());
            if (!kind.jvmFlags().isEmpty()) {
                own.add(new Setting("`" + String.join(" ", kind.jvmFlags()) + "`", "JVM flags"));
            }
            for (Setting setting : own) {
                users.computeIfAbsent(setting, _ -> new ArrayList<>()).add(kind.name());
            }
        }
        var settings = new ArrayList<List<String>>();
        settings.add(List.of("engines", "setting", "reason"));
        users.forEach((setting, names) ->
                settings.add(List.of(String.join(", ", names), setting.name(), setting.reason())));
        addVersionsTo(page, engines);
        page.table(settings);
    }
}
