/** The logkv command. */
module dev.logkv.cli {
    requires de.siegmar.fastcsv;
    requires dev.logkv;
    requires info.picocli;
    requires org.jline.reader;
    requires org.jline.terminal;
    requires tools.jackson.core;
    requires static org.jspecify;

    // only for 'serve', 'cluster', 'migrate', 'compact --server', 'demo --cluster' and a cluster's
    // backups, for which the launcher adds them
    requires static dev.logkv.server;
    requires static java.logging;
    requires static jdk.management;

    // picocli fills the annotated fields of the commands by reflection
    opens dev.logkv.cli to
            info.picocli;
    opens dev.logkv.cli.admin to
            info.picocli;
    opens dev.logkv.cli.backup to
            info.picocli;
    opens dev.logkv.cli.cluster to
            info.picocli;
    opens dev.logkv.cli.data to
            info.picocli;
    opens dev.logkv.cli.demo to
            info.picocli;
    opens dev.logkv.cli.feed to
            info.picocli;
    opens dev.logkv.cli.migrate to
            info.picocli;
    opens dev.logkv.cli.option to
            info.picocli;
    opens dev.logkv.cli.serve to
            info.picocli;
    opens dev.logkv.cli.shell to
            info.picocli;
    opens dev.logkv.cli.transfer to
            info.picocli;

    // what the engine logs comes out on one line, and java.util.logging is not even started
    provides System.LoggerFinder with
            dev.logkv.cli.console.OneLineLoggers;
}
