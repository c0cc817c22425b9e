package dev.logkv.benchmarks.engine;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** The description of an engine: its name, capabilities and tuning, and a factory for stores. */
public abstract class EngineKind {

    private final String name;
    private final String title;
    private final Set<Capability> capabilities;

    /** Creates the description of an engine. */
    protected EngineKind(String name, String title, Set<Capability> capabilities) {
        this.name = name;
        this.title = title;
        this.capabilities = Set.copyOf(capabilities);
    }

    /** Returns its name on the command line, in lower case. */
    public final String name() {
        return name;
    }

    /** Returns its name in reports. */
    public final String title() {
        return title;
    }

    /** Returns what it can do beyond put, get and delete. */
    public final Set<Capability> capabilities() {
        return capabilities;
    }

    /** Returns whether acknowledged, unsynced puts survive a kill of the process. */
    public abstract boolean survivesKill();

    /** Returns the settings that the report lists. */
    public abstract List<Setting> settings();

    /** Returns the JVM flags that it needs. */
    public abstract List<String> jvmFlags();

    /** Returns the file name prefixes of its jars: its own first, then its dependencies. */
    public abstract List<String> jars();

    /** Returns the class path of its measured JVMs. */
    public String classPath() {
        return System.getProperty("java.class.path");
    }

    /** Returns its worst expected space amplification, for the disk space check. */
    public abstract int spaceFactor();

    /** Returns the smallest value size at which this variant differs from its base engine. */
    public int valueBytesMin() {
        return 0;
    }

    /** Returns the capabilities that this variant tunes; it runs only families that need them. */
    public Set<Capability> variantFor() {
        return Set.of();
    }

    /** Opens the store in an existing directory, creating it if necessary. */
    public abstract Engine open(Path directory, Scale scale);
}
