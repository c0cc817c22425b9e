package dev.logkv.server.acl;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The names that an ACL rule may use. Immutable and thread-safe. */
public final class CommandNames {

    /** An instance without this server's own commands, for rules that name only categories. */
    static final CommandNames NONE = new CommandNames(List.of());

    /**
     * Redis 7.0 commands that rules may name even if this server does not implement them, so that
     * ACL files written for Redis load. Listing an implemented command is harmless.
     */
    private static final String OF_REDIS =
            """
            bgrewriteaof bgsave bitfield bitfield_ro bitop bitpos debug dump failover fcall fcall_ro
            geoadd geodist geohash geopos georadius georadius_ro georadiusbymember
            georadiusbymember_ro geosearch geosearchstore lastsave lolwut migrate monitor pfadd
            pfcount pfdebug pfmerge pfselftest psync replconf replicaof restore restore-asking save
            shutdown slaveof sync cluster|addslots cluster|addslotsrange cluster|bumpepoch
            cluster|count-failure-reports cluster|countkeysinslot cluster|delslots
            cluster|delslotsrange cluster|failover cluster|flushslots cluster|forget
            cluster|getkeysinslot cluster|links cluster|meet cluster|replicate cluster|reset
            cluster|saveconfig cluster|set-config-epoch cluster|setslot function|delete
            function|dump function|kill function|list function|load function|restore function|stats
            latency|doctor latency|graph latency|help latency|histogram latency|history
            latency|latest latency|reset memory|doctor memory|malloc-stats memory|purge memory|stats
            module|help module|list module|load module|loadex module|unload object|freq
            object|idletime script|debug
            """;

    /** The commands that Redis 7.2 to 8.8 and Valkey 7.2 to 9.1 have added. */
    private static final String OF_LATER_SERVERS =
            """
            arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen
            armget armset arnext arop arring arscan arseek arset clusterscan delex delifeq digest
            hexpire hexpireat hexpiretime hgetdel hgetex hpersist hpexpire hpexpireat hpexpiretime
            hpttl hsetex httl increx msetex trimslots vadd vcard vdim vemb vgetattr vinfo vismember
            vlinks vrandmember vrange vrem vsetattr vsim waitaof xackdel xcfgset xdelex xidmprecord
            xnack client|capa client|import-source client|no-touch cluster|cancelslotmigrations
            cluster|flushslot cluster|getslotmigrations cluster|migrateslots cluster|migration
            cluster|myshardid cluster|slot-stats cluster|syncslots commandlog|get commandlog|help
            commandlog|len commandlog|reset hotkeys|get hotkeys|help hotkeys|reset hotkeys|start
            hotkeys|stop script|show
            """;

    /** The commands of the modules that Redis 8 and Valkey's bundle include. */
    private static final Pattern OF_MODULES =
            Pattern.compile("(bf|cf|cms|_?ft|json|search|tdigest|timeseries|topk|ts)\\.[\\w.|-]+");

    /** ACL categories of newer Redis and Valkey versions and modules that are empty here. */
    private static final Set<String> EMPTY_CATEGORIES =
            Set.of("@array", "@bloom", "@cms", "@cuckoo", "@tdigest", "@timeseries", "@topk");

    private final Set<String> all;
    private final Set<String> containers;

    /** Combines this server's declared commands and subcommands with those of Redis and Valkey. */
    public CommandNames(Collection<String> declared) {
        all =
                Stream.concat(
                                declared.stream(),
                                Stream.of((OF_REDIS + OF_LATER_SERVERS).strip().split("\\s+")))
                        .collect(Collectors.toUnmodifiableSet());
        containers =
                all.stream()
                        .filter(name -> name.contains("|"))
                        .map(name -> name.substring(0, name.indexOf('|')))
                        .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns whether a name in lower case is on the lists of other servers' commands. */
    public static boolean isOfAnotherServer(String name) {
        return NONE.contains(name);
    }

    /** Returns whether a name, such as {@code @search}, is a known category without commands. */
    static boolean isEmptyCategory(String name) {
        return EMPTY_CATEGORIES.contains(name);
    }

    /** Returns whether a name in lower case is a command's or a subcommand's. */
    boolean contains(String name) {
        return all.contains(name)
                || containers.contains(name)
                || OF_MODULES.matcher(name).matches();
    }

    /**
     * Returns whether a name has the form {@code command|argument}, such as {@code select|0}, where
     * the command has no subcommands.
     */
    boolean isWithArgument(String name) {
        String[] parts = name.split("\\|", -1);
        return parts.length == 2
                && !parts[1].isEmpty()
                && all.contains(parts[0])
                && !containers.contains(parts[0]);
    }
}
